/** The kernel's AUDIT_ARCH value, and the numbers of chown, setuid, setgid, setgroups and their relatives. */
const systemCalls: Readonly<Record<string, { readonly audit: number; readonly numbers: readonly number[] }>> = {
  x64: { audit: 0xc000003e, numbers: [92, 93, 94, 260, 105, 106, 113, 114, 116, 117, 119, 122, 123] },
  arm64: { audit: 0xc00000b7, numbers: [54, 55, 143, 144, 145, 146, 147, 149, 151, 152, 159] },
};

type Instruction = readonly [code: number, skipIfTrue: number, skipIfFalse: number, operand: number];
const [loadWord, jumpIfEqual, returnValue] = [0x20, 0x15, 0x06];
const [allow, succeedWithoutEffect] = [0x7fff0000, 0x00050000];

/**
 * Returns a seccomp program under which calls that change a file's owner or a process's user succeed and do nothing. In
 * a user namespace with a single ID the kernel would reject every ID but 0, and nginx, the runtime and tar would fail.
 * It grants nothing: every process remains the user who created the cluster.
 */
export function singleIdFilter(architecture: string): Buffer {
  const { audit = 0, numbers = [] } = systemCalls[architecture] ?? {};
  const program: readonly Instruction[] = [
    [loadWord, 0, 0, 4],
    [jumpIfEqual, 0, numbers.length + 1, audit],
    [loadWord, 0, 0, 0],
    ...numbers.map((number, index): Instruction => [jumpIfEqual, numbers.length - index, 0, number]),
    [returnValue, 0, 0, allow],
    [returnValue, 0, 0, succeedWithoutEffect],
  ];
  const bytes = Buffer.alloc(8 * program.length);
  for (const [index, [code, skipIfTrue, skipIfFalse, operand]] of program.entries()) {
    bytes.writeUInt16LE(code, 8 * index);
    bytes.set([skipIfTrue, skipIfFalse], 8 * index + 2);
    bytes.writeUInt32LE(operand, 8 * index + 4);
  }
  return bytes;
}
