"""The images of the tests, as one archive that containerd imports."""
import glob
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile

from support import ROOT, read_bytes

REPOSITORY = "images.test"
SIDECARS = ("provisioner", "resizer", "snapshotter")
# With this user in /etc/passwd, PostgreSQL runs.
USERS = b"root:x:0:0::/:/bin/sh\nuser:x:1000:1000::/tmp:/bin/sh\n"


def layer(files=(), links=()):
    """`files` maps a path to its bytes, and `links` maps a path to its target."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as archive:
        for path, content in dict(files).items():
            entry = tarfile.TarInfo(path.lstrip("/"))
            entry.size, entry.mode = len(content), 0o755
            archive.addfile(entry, io.BytesIO(content))
        for path, target in dict(links).items():
            entry = tarfile.TarInfo(path.lstrip("/"))
            entry.type, entry.linkname = tarfile.SYMTYPE, target
            archive.addfile(entry)
    return data.getvalue()


def product_layer(bin_directory):
    programs = {f"/usr/bin/{name}": f"{bin_directory}/{name}"
                for name in ("dfsd", "dfsctl", "zdfs-kube")}
    programs["/usr/sbin/mount.zdfs"] = f"{bin_directory}/mount.zdfs"
    loaded = [path for name in ("libcrypto.so.3", "libcurl-gnutls.so.4")
              for path in glob.glob(f"/lib/*/{name}")]
    # The loader of this machine may prefer a folder that the loader of the image does not search.
    usual = os.environ | {"LD_LIBRARY_PATH": os.path.dirname(loaded[0])}
    told = subprocess.run(["ldd", *programs.values(), *loaded], check=True, capture_output=True,
                          text=True, env=usual).stdout
    libraries = {path: path for path in loaded + re.findall(r"(/\S+) \(0x", told)}
    return layer({path: read_bytes(source) for path, source in (programs | libraries).items()})


def write_images(path, bin_directory, sidecars):
    """Without the folder `sidecars`, their images only sleep. The tag `next` has another
    mount.zdfs. The image `tools` needs the node's /usr."""
    base = layer({"/bin/busybox": read_bytes(shutil.which("busybox"))},
                 {f"/bin/{name}": "busybox" for name in ("sh", "sleep")})
    product = product_layer(bin_directory)
    sleeps = ["/bin/sh", "-c", "trap exit TERM; sleep 1000000 & wait"]
    newer = layer({"/usr/sbin/mount.zdfs": read_bytes(f"{bin_directory}/mount.zdfs") + b"next"})
    tools = layer({"/etc/passwd": USERS}, {name: f"usr/{name}" for name in ("bin", "lib", "lib64")})
    images = {"pause:1": ([base], sleeps), "zdfs:this": ([base, product], ["dfsd"]),
              "zdfs:next": ([base, product, newer], ["dfsd"]),
              "tools:1": ([tools], sleeps)}
    values = read_bytes(f"{ROOT}/deploy/helm/values.yaml").decode()
    for name in SIDECARS:
        tag = re.search(rf"{name}: (v[\d.]+)", values)[1]
        images[f"csi-{name}:{tag}"] = ([base], sleeps) if not sidecars else (
            [layer({"/sidecar": read_bytes(os.path.join(sidecars, f"csi-{name}"))})], ["/sidecar"])

    parts, manifest = {}, []

    def add(content):
        name = hashlib.sha256(content).hexdigest()
        parts[name] = content
        return name
    for name, (layers, command) in images.items():
        digests = list(map(add, layers))
        config = {"architecture": "arm64" if os.uname().machine == "aarch64" else "amd64",
                  "os": "linux", "rootfs": {"type": "layers",
                                            "diff_ids": [f"sha256:{each}" for each in digests]},
                  "config": {"Entrypoint": command, "Env": ["PATH=/usr/sbin:/usr/bin:/bin"]}}
        manifest.append({"Config": add(json.dumps(config).encode()), "Layers": digests,
                         "RepoTags": [f"{REPOSITORY}/{name}"]})
    with open(path, "wb") as file:
        file.write(layer(parts | {"manifest.json": json.dumps(manifest).encode()}))
    return path
