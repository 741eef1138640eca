import fsspec
import pytest


@pytest.fixture
def fs():
    return fsspec.filesystem("zdfs")
