"""The differential test of the mount. README.md explains it."""
