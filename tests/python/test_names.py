"""A name that exists is no pattern, and mv removes only what it has moved.

A system test also calls these functions with the fsspec of Debian, and without pytest."""
import pathlib
import secrets

import fsspec

NAMES = ["r[1].csv", "r1.csv", "s*", "s1", "q?", "q1", "d[1]/x[2]", "d[1]/x2", "d1/x2"]


def tree(fs):
    """Each file has its name as its content."""
    top = "/names-" + secrets.token_hex(4)
    fs.pipe({f"{top}/{name}": name.encode() for name in NAMES})
    return top


def found(fs, top):
    return {path.removeprefix(top + "/"): fs.cat_file(path).decode() for path in fs.find(top)}


def local(top):
    return {str(path.relative_to(top)): path.read_text()
            for path in pathlib.Path(top).rglob("*") if path.is_file()}


def same(names):
    return {name: name for name in names}


def fails(kind, call, *arguments, **options):
    try:
        call(*arguments, **options)
    except kind:
        return True
    return False


def test_questions(fs, tmp_path):
    top = tree(fs)
    for name in NAMES:
        path = f"{top}/{name}"
        assert fs.cat(path) == name.encode()
        assert fs.cat([path]) == {path: name.encode()}
        assert fs.glob(path) == fs.expand_path(path) == list(fs.glob(path, detail=True)) == [path]
    assert fs.glob(f"{top}/d[1]/*") == [f"{top}/d[1]/x2", f"{top}/d[1]/x[2]"]
    assert fs.glob(f"{top}/r[[]1].csv") == fs.glob(f"{top}/r?1].csv") == [f"{top}/r[1].csv"]
    assert fs.glob(f"{top}/r[0-9].csv") == [f"{top}/r1.csv"]
    assert fs.expand_path(f"{top}/d*]", recursive=True) == [
        f"{top}/d[1]", f"{top}/d[1]/x2", f"{top}/d[1]/x[2]"]
    assert fails(FileNotFoundError, fs.cat, f"{top}/none[1]")
    fsspec.register_implementation("zdfs", type(fs), clobber=True)
    with fsspec.open(f"zdfs://{top}/s*", **fs.storage_options) as file:
        assert file.read() == b"s*"
    assert len(fsspec.open_files([f"zdfs://{top}/r[1].csv"], **fs.storage_options)) == 1


def test_rm(fs, tmp_path):
    top = tree(fs)
    fs.rm(f"{top}/r[1].csv")
    fs.rm([f"{top}/s*", f"zdfs://{top}/q?"])
    fs.rm(f"{top}/d[1]", recursive=True)
    assert found(fs, top) == same(["r1.csv", "s1", "q1", "d1/x2"])
    top = tree(fs)
    fs.rm(f"{top}/d*]", recursive=True, maxdepth=5, glob=True)
    assert found(fs, top) == same(name for name in NAMES if not name.startswith("d["))


def test_rm_and_mv_mean_the_same_a_second_time(fs, tmp_path):
    calls = [lambda top, name: fs.rm(f"{top}/{name}"),
             lambda top, name: fs.rm([f"{top}/{name}"], recursive=True, maxdepth=2),
             lambda top, name: fs.mv(f"{top}/{name}", f"{top}-to/"),
             lambda top, name: fs.mv([f"{top}/{name}"], f"{top}-to/")]
    odd = ["r[1].csv", "s*", "q?"]
    for call in calls:
        top = tree(fs)
        for name in odd:
            call(top, name)
            assert fails(FileNotFoundError, call, top, name)
        assert found(fs, top) == same(name for name in NAMES if name not in odd)
    top = tree(fs)
    fs.rm(f"{top}/r[1].csv", glob=True)
    assert found(fs, top) == same(name for name in NAMES if name != "r1.csv")


def test_copy_get_and_put(fs, tmp_path):
    top = tree(fs)
    fs.copy(f"{top}/r[1].csv", f"{top}-a/one")
    fs.copy([f"{top}/s*"], [f"{top}-a/t*"])
    fs.copy(f"{top}/d[1]", f"{top}-a/e[1]", recursive=True)
    wanted = {"one": "r[1].csv", "t*": "s*", "e[1]/x[2]": "d[1]/x[2]", "e[1]/x2": "d[1]/x2"}
    assert found(fs, f"{top}-a") == wanted
    fs.get(f"{top}/r[1].csv", f"{tmp_path}/a/one")
    fs.get([f"{top}/s*"], [f"{tmp_path}/a/t*"])
    fs.get(f"{top}/d[1]", f"{tmp_path}/a/e[1]", recursive=True)
    assert local(f"{tmp_path}/a") == wanted
    fs.get(f"{top}/*", here := f"{tmp_path}/all", recursive=True)
    assert local(here) == same(NAMES)
    fs.put(f"{here}/r[1].csv", f"{top}-b/one")
    fs.put([f"{here}/s*"], [f"{top}-b/t*"])
    fs.put(f"{here}/d[1]", f"{top}-b/e[1]", recursive=True)
    assert found(fs, f"{top}-b") == wanted
    fs.put(f"{here}/*", f"{top}-c", recursive=True)
    assert found(fs, f"{top}-c") == same(NAMES)
    fs.mkdir(f"{top}-d")
    fs.put(f"{here}/d[1]", f"{top}-d", recursive=True)
    fs.put(pathlib.Path(here, "q?"), f"{top}-d/")
    assert found(fs, f"{top}-d") == same(["d[1]/x[2]", "d[1]/x2", "q?"])


def test_mv(fs, tmp_path):
    top = tree(fs)
    fs.mv(f"{top}/r[1].csv", f"{top}-a/one")
    fs.mv([f"{top}/s*"], [f"{top}-a/two"])
    fs.mv(f"{top}/d[[]1]/*", f"{top}-a/", glob=True)
    assert found(fs, f"{top}-a") == {"one": "r[1].csv", "two": "s*", "x[2]": "d[1]/x[2]",
                                     "x2": "d[1]/x2"}
    assert found(fs, top) == same(["r1.csv", "s1", "q?", "q1", "d1/x2"])


def test_mv_loses_nothing(fs, tmp_path):
    def contents(top):
        return sorted({**found(fs, top), **{"to/" + name: content for name, content
                                            in found(fs, top + "-to").items()}}.values())

    def move_all(top, target, **options):
        fs.mv(f"{top}/*", target, glob=True, **options)
    moves = [lambda top: move_all(top, f"{top}-to/"),  # the directories stay
             lambda top: move_all(top, f"{top}-to/", recursive=True, maxdepth=1),
             lambda top: move_all(top, f"{top}/", recursive=True),  # onto themselves
             lambda top: fs.mv([f"{top}/s1"], [f"{top}/s1"]),
             lambda top: move_all(top, f"{top}/d[1]/", recursive=True),  # into a source
             lambda top: fs.mv([f"{top}/d[1]", f"{top}/s1"], [f"{top}-to/d", f"{top}-to/s"],
                               recursive=True)]
    for move in moves:
        move(top := tree(fs))
        assert contents(top) == sorted(NAMES)
    for sources, targets in ((["d[1]/x2", "d1/x2"], ["x", "x"]), (["s1", "q1"], ["q1", "x"])):
        top = tree(fs)
        assert fails(FileExistsError, fs.mv, *([f"{top}/{name}" for name in names]
                                               for names in (sources, targets)))
        assert found(fs, top) == same(NAMES)

    top, rename = tree(fs), fs.client.rename

    def rename_while_a_file_arrives(*arguments):
        fs.pipe(f"{top}/d1/late", b"late")
        rename(*arguments)
    fs.client.rename = rename_while_a_file_arrives
    try:
        move_all(top, f"{top}-to/", recursive=True)
    finally:
        del fs.client.rename
    assert found(fs, top) == {"d1/late": "late"} and found(fs, f"{top}-to") == same(NAMES)
