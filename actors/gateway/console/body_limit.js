// How large a request may be. A proxy before the gateway may refuse large ones, or cut them off.

export const body_bytes_min = 16 * 1024;
const remembered_ms = 60000; // the network may have been the cause, or the limit may change

export class BodyLimit {
  #bytes = Infinity;
  #until_ms = 0;
  #now;

  constructor(now = () => performance.now()) {
    this.#now = now;
  }

  bytes() {
    return this.#now() < this.#until_ms ? this.#bytes : Infinity;
  }

  forget() {
    this.#until_ms = 0;
  }

  // A body of this size did not get through.
  narrow(size) {
    if (size <= body_bytes_min) return;
    const half = 2 ** (Math.ceil(Math.log2(size)) - 1);
    this.#bytes = Math.min(this.bytes(), half);
    this.#until_ms = this.#now() + remembered_ms;
  }
}

// Whether a proxy has refused the body. The gateway would name its error.
export const is_too_large = ({ status, name }) => status === 413 && name !== "too_large";
