import { drawSequence } from '../../e2e/sequences/model/draw-sequence.ts';
import { formerReleases } from '../../e2e/sequences/model/places.ts';
import type { Sequence } from '../../e2e/sequences/model/sequence.ts';
import { shrink } from '../../e2e/sequences/model/shrink.ts';

const options = { length: 15, releases: formerReleases };

test('a seed always gives the same sequence', () => {
  expect(drawSequence(7, options)).toEqual(drawSequence(7, options));
});

test('a hundred seeds kill every kind of command, on quick and on kubeadm clusters', () => {
  const sequences = Array.from({ length: 100 }, (_, seed) => drawSequence(seed, options));
  for (const group of Map.groupBy(sequences, ({ setup }) => setup.isQuick).values()) {
    const killed = group.flatMap(({ steps }) => steps.filter((step) => 'killAt' in step).map(({ kind }) => kind));
    expect([...new Set(killed)].sort()).toEqual([
      'add-worker',
      'change-version',
      'checkpoint',
      'fork',
      'load',
      'rollback',
      'save-and-restore',
      'stop-and-start',
      'upgrade',
    ]);
  }
});

test('shrinking leaves only the steps and settings that a fault needs', async () => {
  const { setup } = drawSequence(1, options);
  const sequence: Sequence = {
    setup: { ...setup, workers: 1, hasIngress: true },
    steps: [
      { kind: 'fork' },
      { kind: 'checkpoint', name: 'first', killAt: 0.5 },
      { kind: 'add-worker' },
      { kind: 'stop-and-start' },
      { kind: 'fork' },
      { kind: 'rollback', name: 'first' },
    ],
  };
  const shortest = await shrink(sequence, (candidate) => {
    const kinds = candidate.steps.map(({ kind }) => kind).join(' ');
    return Promise.resolve(/checkpoint.*stop-and-start.*rollback/.test(kinds) ? candidate : undefined);
  });
  expect(shortest).toEqual({
    setup: { ...setup, workers: 0, hasIngress: false },
    steps: [{ kind: 'checkpoint', name: 'first' }, { kind: 'stop-and-start' }, { kind: 'rollback', name: 'first' }],
  });
});
