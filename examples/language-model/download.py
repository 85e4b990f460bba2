"""Downloads the model into the folder smollm. Only this step needs internet."""

from huggingface_hub import snapshot_download

FILES = ["*.json", "merges.txt", "model.safetensors", "README.md"]
snapshot_download("HuggingFaceTB/SmolLM2-135M-Instruct", local_dir="smollm", allow_patterns=FILES)
