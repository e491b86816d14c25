import { tmpdir } from 'node:os';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { readHostInfo } from './host-info.ts';

// Node.js reads these when it loads `os`, which on a node was when its startup snapshot was built.
jest.mock('node:os', () => {
  const stale = (): string => 'of the build host';
  return { ...jest.requireActual<object>('node:os'), release: stale, version: stale, type: stale, machine: stale };
});

testWith(linux)("a node's status has no value of the host that built its startup snapshot", () => {
  const { info } = readHostInfo(tmpdir(), { nodeName: 'w1' }, defaultFeatures);
  expect(JSON.stringify(info)).not.toContain('of the build host');
  const { release, type } = jest.requireActual<{ release(): string; type(): string }>('node:os');
  // Other systems run the tests, but no node.
  expect(info.kernelVersion).toBe(type() === 'Linux' ? release() : '');
});
