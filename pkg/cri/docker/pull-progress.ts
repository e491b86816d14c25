export interface LayerLine {
  readonly id?: string;
  readonly status?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

/** Tracks download progress from Docker's pull output. */
export class PullProgress {
  readonly #layers = new Map<string, { current: number; total: number }>();

  take(line: LayerLine): void {
    const { id, status, progressDetail: detail } = line;
    if (id === undefined) return;
    if (status === 'Downloading' && detail?.total !== undefined)
      this.#layers.set(id, { current: detail.current ?? 0, total: detail.total });
    const layer = this.#layers.get(id);
    if (layer !== undefined && (status === 'Download complete' || status === 'Pull complete'))
      layer.current = layer.total;
  }

  toJSON(): { readonly current: number; readonly total: number } {
    const sum = { current: 0, total: 0 };
    for (const { current, total } of this.#layers.values()) {
      sum.current += current;
      sum.total += total;
    }
    return sum;
  }
}
