import { hash as nodeHash } from 'node:crypto';
import { hash } from './browser-crypto.ts';

test('matches node:crypto for every length around the block size', () => {
  for (const length of [0, 1, 3, 54, 55, 56, 57, 63, 64, 65, 119, 120, 500]) {
    const text = '웹default/web:http'.repeat(40).slice(0, length);
    expect(hash('sha256', text, 'binary')).toBe(nodeHash('sha256', text, 'binary'));
  }
});
