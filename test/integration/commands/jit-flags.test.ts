import { execFileSync } from 'node:child_process';
import { hasInterruptBudget } from '../../../cmd/coxswain/jit-flags.ts';

test('a flag that V8 lacks is never set, because V8 would print an error at every start', () => {
  const known = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  expect(hasInterruptBudget(process.versions.v8)).toBe(/^\s+--interrupt-budget \(/m.test(known));
});

test('Node.js 20 has the interrupt budget flag, and 22 and 24 do not', () => {
  expect(['11.3.244.8-node.38', '12.4.254.21-node.57', '13.6.233.17-node.53'].map(hasInterruptBudget)).toEqual([
    true,
    false,
    false,
  ]);
});
