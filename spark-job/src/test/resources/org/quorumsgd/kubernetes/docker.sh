#!/bin/bash
# Stands in for docker: buildah builds the image, and a push unpacks it in the directory REGISTRY, without any network.
set -euo pipefail
buildah=(buildah --root "$REGISTRY/storage" --runroot "$REGISTRY/run" --storage-driver vfs)
case $1 in
  build) "${buildah[@]}" bud --quiet --isolation chroot --pull-never "${@:2}" ;;
  push)
    "${buildah[@]}" mount "$("${buildah[@]}" from --pull-never "$2")" >"$REGISTRY/root"
    "${buildah[@]}" inspect --type image "$2" >"$REGISTRY/image.json"
    ;;
  *) exit 2 ;;
esac
