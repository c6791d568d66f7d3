apiVersion: v2
name: ktriage
description: Tells what is wrong with a Kubernetes control plane, why, and what to do
type: application
version: 0.1.0
# The release, and the image's tag unless image.tag names another. A test holds deploy/kustomize to it.
appVersion: v0.1.0
kubeVersion: ">=1.25.0-0"
home: https://github.com/ktriage/ktriage
sources:
- https://github.com/ktriage/ktriage
