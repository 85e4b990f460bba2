# For Packer 1.7 and newer, where the QEMU builder is a plugin.
packer {
  required_plugins {
    qemu = {
      source  = "github.com/hashicorp/qemu"
      version = "~> 1.1"
    }
  }
}
