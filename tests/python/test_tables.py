"""pandas, pyarrow and Dask read and write the cluster of $DFS_CONFIG."""
import dask.dataframe
import distributed
import fsspec
import numpy
import pandas
import pyarrow.dataset
import pyarrow.parquet
import pytest
from pandas.testing import assert_frame_equal

ROWS = 300_000
TABLE = pandas.DataFrame({"id": numpy.arange(ROWS), "part": numpy.arange(ROWS) % 3,
                          "value": numpy.random.default_rng(1).integers(0, 2**60, ROWS)})


@pytest.mark.parametrize("name", ["a.csv", "a.csv.gz", "a.csv.zip", "a b#1%20.csv"])
def test_pandas_with_csv(name):
    TABLE[:5000].to_csv(f"zdfs:///pandas/{name}", index=False)
    assert_frame_equal(pandas.read_csv(f"zdfs://pandas/{name}"), TABLE[:5000])


def test_pandas_appends():
    TABLE[:5].to_csv("zdfs:///pandas/log.csv", index=False)
    TABLE[5:9].to_csv("zdfs:///pandas/log.csv", index=False, header=False, mode="a")
    assert_frame_equal(pandas.read_csv("zdfs:///pandas/log.csv"), TABLE[:9])


def test_pandas_with_parquet():
    TABLE.to_parquet("zdfs:///pandas/a.parquet", storage_options={"jobs": 2})
    assert_frame_equal(pandas.read_parquet("zdfs:///pandas/a.parquet"), TABLE)
    TABLE.to_parquet("zdfs:///pandas/parts", partition_cols=["part"])
    some = pandas.read_parquet("zdfs:///pandas/parts", filters=[("part", "=", 1)])
    assert list(some["id"]) == list(range(1, ROWS, 3))
    with pytest.raises(FileNotFoundError):
        pandas.read_parquet("zdfs:///pandas/none.parquet")


@pytest.mark.parametrize("pool", ["cold", "safe", "vault"])
def test_pandas_in_coded_and_encrypted_pools(pool):
    TABLE.to_parquet(f"zdfs:///{pool}/r[1].parquet")
    assert_frame_equal(pandas.read_parquet(f"zdfs:///{pool}/r[1].parquet"), TABLE)
    assert_frame_equal(pandas.read_parquet(f"zdfs:///{pool}/r[1].parquet", columns=["part"]),
                       TABLE[["part"]])
    TABLE.to_csv(f"zdfs:///{pool}/r[1].csv", index=False)
    assert_frame_equal(pandas.read_csv(f"zdfs:///{pool}/r[1].csv"), TABLE)
    round_trips(pool)


def test_pyarrow_with_a_data_set():
    fs, table = fsspec.filesystem("zdfs"), pyarrow.Table.from_pandas(TABLE)
    pyarrow.dataset.write_dataset(table, "/arrow/set", filesystem=fs, format="parquet",
                                  max_rows_per_file=20_000, max_rows_per_group=5000)
    read = pyarrow.dataset.dataset("/arrow/set", filesystem=fs).to_table()
    assert read.sort_by("id").equals(table)
    pyarrow.parquet.write_table(table, "/arrow/one.parquet", filesystem=fs)
    assert pyarrow.parquet.read_table("/arrow/one.parquet", filesystem=fs).equals(table)


def round_trips(folder):
    frame = dask.dataframe.from_pandas(TABLE, npartitions=6)
    frame.to_parquet(f"zdfs:///{folder}/parquet", overwrite=True)
    assert_frame_equal(dask.dataframe.read_parquet(f"zdfs:///{folder}/parquet").compute(), TABLE)
    frame.to_csv(f"zdfs:///{folder}/csv/*.csv", index=False)
    read = dask.dataframe.read_csv(f"zdfs:///{folder}/csv/*.csv", blocksize=500_000).compute()
    assert_frame_equal(read.reset_index(drop=True), TABLE)


def test_dask_with_threads():
    round_trips("threads")
    round_trips("threads")  # over the files of before


def test_dask_with_worker_processes():
    with distributed.LocalCluster(n_workers=2, threads_per_worker=2, host="127.0.0.1",
                                  dashboard_address=None) as workers, distributed.Client(workers):
        round_trips("processes")
