import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { packLayout } from './import-images.ts';

test('another clone may link the images while they are read', () => {
  const layout = mkdtempSync(path.join(tmpdir(), 'layout-'));
  try {
    mkdirSync(path.join(layout, 'blobs'));
    // More than a pipe holds: tar is in the middle of it when the link comes.
    writeFileSync(path.join(layout, 'blobs/a'), Buffer.alloc(4_000_000));
    for (const name of ['index.json', 'oci-layout']) writeFileSync(path.join(layout, name), '{}');
    const read = 'head -c 100000 > /dev/null; ln "$layout/blobs/a" "$layout/link"; tail -c 10240 > /dev/null';
    const { status, stderr } = spawnSync(
      'bash',
      ['-c', `set -o pipefail; layout=$0; ${packLayout} | { ${read}; }`, layout],
      {
        encoding: 'utf8',
      },
    );
    expect([stderr, status]).toEqual(['', 0]);
    const missing = spawnSync('bash', ['-c', `layout=$0/none; ${packLayout}`, layout], { encoding: 'utf8' });
    expect(missing.status).not.toBe(0);
  } finally {
    rmSync(layout, { recursive: true });
  }
});
