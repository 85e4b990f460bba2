name: nvidia
version: 1.0.0
receipts: true
opt_in: true
publish: publish
recheck_on: [/proc/driver/nvidia/gpus]
