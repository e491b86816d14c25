interface Writer {
  on(event: 'drain' | 'finish' | 'close', listener: () => void): unknown;
  off(event: 'drain' | 'finish' | 'close', listener: () => void): unknown;
}

/** Resolves when a stream whose `write` returned false accepts more data, has sent its last data, or is closed. */
export function drained(stream: Writer): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stream.off('drain', done);
      stream.off('finish', done);
      stream.off('close', done);
      resolve();
    };
    stream.on('drain', done);
    // A stream that has been ended does not emit `drain`.
    stream.on('finish', done);
    stream.on('close', done);
  });
}
