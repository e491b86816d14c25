import { selectSpecs } from './selections.ts';

describe('selectSpecs', () => {
  it('adds no filter to FOCUS in the conformance suite', () => {
    expect(selectSpecs({ suite: 'conformance', focus: 'DNS' })[0]?.filters).toEqual(['focus=DNS']);
  });

  it('narrows both runs of the kind suite, which keep separate reports', () => {
    const selections = selectSpecs({ suite: 'kind', labels: 'sig-node || sig-storage', skip: 'nfs' });

    expect(new Set(selections.map(({ reportPrefix }) => reportPrefix)).size).toBe(2);
    for (const { filters } of selections) {
      expect(filters[0]).toMatch(/Slow && \(sig-node \|\| sig-storage\)$/);
      expect(filters).toContain('skip=nfs');
    }
  });

  it('names the suites when it does not know one', () => {
    expect(() => selectSpecs({ suite: 'all' })).toThrow('SUITE must be conformance or kind');
  });
});
