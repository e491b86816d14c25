import type { Sequence, Step } from './sequence.ts';

/** Yields the sequences that are simpler by one edit. Those that save the most time come first. */
function* simplerSequences({ setup, steps }: Sequence): Generator<Sequence> {
  for (let size = steps.length - 1; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    // The last step is the one that has failed.
    for (let start = 0; start + size < steps.length; start += size)
      yield { setup, steps: steps.toSpliced(start, size) };
  }
  for (const [index, step] of steps.entries()) {
    const { killAt, ...uninterrupted }: Step & { readonly killAt?: number } = step;
    if (killAt !== undefined) yield { setup, steps: steps.with(index, uninterrupted) };
  }
  if (setup.workers > 0) yield { setup: { ...setup, workers: 0 }, steps };
  if (setup.hasIngress) yield { setup: { ...setup, hasIngress: false }, steps };
}

/**
 * Returns a failing sequence that no single edit makes simpler. `failingPrefix` runs a sequence, and returns it up to
 * the step that has failed.
 */
export async function shrink(
  sequence: Sequence,
  failingPrefix: (candidate: Sequence) => Promise<Sequence | undefined>,
  tried = new Set<string>(),
): Promise<Sequence> {
  for (const candidate of simplerSequences(sequence)) {
    const key = JSON.stringify(candidate);
    if (tried.has(key)) continue;
    tried.add(key);
    const shorter = await failingPrefix(candidate);
    if (shorter !== undefined) return shrink(shorter, failingPrefix, tried);
  }
  return sequence;
}
