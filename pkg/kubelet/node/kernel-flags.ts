import { KubeletError } from '../contracts/kubelet-error.ts';

/** The kernel settings that the kubelet expects for OOM handling and panics. */
const expected: Readonly<Record<string, number>> = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/**
 * Implements `protectKernelDefaults`: throws KubeletError `badConfig` that lists every sysctl with an unexpected value.
 * Without that setting, this kubelet neither checks nor changes them.
 */
export function assertKernelFlags(read: (flag: string) => string): void {
  const wrong = Object.entries(expected).flatMap(([flag, value]) => {
    const actual = read(flag).trim();
    return actual === String(value)
      ? []
      : [`invalid kernel flag: ${flag}, expected value: ${value}, actual value: ${actual}`];
  });
  if (wrong.length > 0) throw new KubeletError('badConfig', wrong.join('; '));
}
