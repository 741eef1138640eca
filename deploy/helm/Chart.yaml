apiVersion: v2
name: zdfs
description: A ZDFS cluster with S3 and a console, and a CSI driver for volumes that many pods write
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.29.0-0"
