"""Numbered sequences of changes in one directory, and the trees that their prefixes leave.

Each change is atomic. A file stays within one page, so that the kernel never splits a write.
"""
import os
import random

KINDS = ("new", "new", "new", "append", "rename", "replace", "unlink", "mkdir")
APPEND_BELOW = 3000


def changes_of(name):
    """The changes follow from the name. The first makes the directory, the last writes a file.

    A change is (kind, path, argument). Names of files begin with f, those of directories with d."""
    chance = random.Random(name)
    changes, tree = [], {}

    def add(*change):
        changes.append(change)
        apply(change, tree)

    def content():
        return f"change {len(changes)} of {name}\n".encode() * chance.randint(1, 8)

    add("mkdir", ".", None)
    length = chance.randint(60, 120)
    while True:
        files = [path for path in tree if tree[path] is not None]
        folder = chance.choice([path for path in tree if tree[path] is None])
        last = len(changes) >= length
        kind = "new" if last or len(files) < 2 else chance.choice(KINDS)
        fresh = f"{folder}/{'d' if kind == 'mkdir' else 'f'}{len(changes)}"
        if kind == "new":
            add("create", fresh, None)
            add("fill", fresh, content())
        elif kind == "mkdir":
            add("mkdir", fresh, None)
        else:
            one, other = chance.sample(files, 2)
            if kind == "unlink":
                add("unlink", one, None)
            elif kind != "append":
                add("rename", one, fresh if kind == "rename" else other)
            elif len(tree[one]) < APPEND_BELOW:
                add("append", one, content())
        if last:
            return changes


def apply(change, tree):
    """A tree has the content of each file by its path, and None for each directory."""
    kind, path, argument = change
    if kind in ("mkdir", "create"):
        tree[path] = None if kind == "mkdir" else b""
    elif kind in ("fill", "append"):
        tree[path] += argument
    elif kind == "rename":
        tree[argument] = tree.pop(path)
    else:
        del tree[path]


def tree_after(changes):
    tree = {}
    for change in changes:
        apply(change, tree)
    return tree


def prefixes_that_leave(found, changes):
    """The lengths of those prefixes."""
    tree, lengths = {}, [] if found else [0]
    for length, change in enumerate(changes, 1):
        apply(change, tree)
        if tree == found:
            lengths.append(length)
    return lengths


def tree_in(directory):
    """Reads a local directory. The tree of a missing one is empty."""
    tree = {}
    for folder, _, names in os.walk(directory):
        inside = "." + folder[len(directory):]
        tree[inside] = None
        for name in names:
            with open(os.path.join(folder, name), "rb") as file:
                tree[f"{inside}/{name}"] = file.read()
    return tree
