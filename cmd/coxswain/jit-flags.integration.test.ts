import { execFileSync } from 'node:child_process';
import { hasInterruptBudget } from './jit-flags.ts';

test('a flag that V8 lacks is never set, because V8 prints an error for it at each start', () => {
  const known = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  expect(hasInterruptBudget(process.versions.v8)).toBe(/^\s+--interrupt-budget \(/m.test(known));
});

test('Node 20 has it, Node 22 and 24 do not', () => {
  expect(['11.3.244.8-node.38', '12.4.254.21-node.57', '13.6.233.17-node.53'].map(hasInterruptBudget)).toEqual([
    true,
    false,
    false,
  ]);
});
