apiVersion: v2
name: manifests
version: 1.0.0
