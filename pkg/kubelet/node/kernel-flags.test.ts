import { assertKernelFlags } from './kernel-flags.ts';

const flags: Readonly<Record<string, string>> = {
  'vm/overcommit_memory': '1\n',
  'vm/panic_on_oom': '0\n',
  'kernel/panic': '10\n',
  'kernel/panic_on_oops': '1\n',
  'kernel/keys/root_maxkeys': '1000000\n',
  'kernel/keys/root_maxbytes': '25000000\n',
};

test('protectKernelDefaults rejects and names unexpected kernel flags', () => {
  expect(() => assertKernelFlags((flag) => flags[flag] ?? '')).not.toThrow();
  expect(() => assertKernelFlags((flag) => (flag === 'kernel/panic' ? '0\n' : (flags[flag] ?? '')))).toThrow(
    'invalid kernel flag: kernel/panic, expected value: 10, actual value: 0',
  );
});
