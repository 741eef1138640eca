"""python -m zdfs: the command line of zdfs.py, with parallel transfers and the log-in of dfsctl."""
from .settings import connect
from .zdfs import main

if __name__ == "__main__":
    main(connect)
