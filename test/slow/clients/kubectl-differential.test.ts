import path from 'node:path';
import { compareKubectls } from '../../integration/clients/differential/differential.ts';
import { differenceText } from '../../integration/clients/differential/report.ts';

/** `make deps` downloads it. */
const program = path.resolve(__dirname, '../../../.cache/clients/kubectl');
const count = 50;

test('generated commands give the same requests, output and exit code as with upstream kubectl', async () => {
  const differences: string[] = [];
  let same = 0;
  for await (const comparison of compareKubectls({ program, seed: 1, count })) {
    if (comparison.verdict === 'different') differences.push(differenceText(comparison));
    if (comparison.verdict === 'same') same++;
  }
  expect(differences.join('')).toBe('');
  expect(same).toBeGreaterThan(count * 0.9);
}, 180_000);
