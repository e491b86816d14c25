// Seccomp programs for a user namespace with a single ID, in which the kernel rejects every ID but 0.

interface SystemCalls {
  /** The kernel's AUDIT_ARCH value. */
  readonly audit: number;
  /** chown, setuid, setgid, setgroups and their relatives. */
  readonly numbers: readonly number[];
  /** The calls that switch the user or the group, each with the number of IDs that it takes. */
  readonly switches: Readonly<Record<number, number>>;
}

const systemCalls: Readonly<Record<string, SystemCalls>> = {
  x64: {
    audit: 0xc000003e,
    numbers: [92, 93, 94, 260, 105, 106, 113, 114, 116, 117, 119, 122, 123],
    switches: { 105: 1, 106: 1, 113: 2, 114: 2, 117: 3, 119: 3 },
  },
  arm64: {
    audit: 0xc00000b7,
    numbers: [54, 55, 143, 144, 145, 146, 147, 149, 151, 152, 159],
    switches: { 143: 2, 144: 1, 145: 2, 146: 1, 147: 3, 149: 3 },
  },
};

type Instruction = readonly [code: number, skipIfTrue: number, skipIfFalse: number, operand: number];
const loadWord = 0x20;
const jumpIfEqual = 0x15;
const returnValue = 0x06;
/** The fields of the kernel's `seccomp_data`. */
const offsets = { number: 0, architecture: 4, firstArgument: 16 };
const allow = 0x7fff0000;
const returnErrno = 0x00050000;
const einval = 22;
const unchangedId = 0xffffffff;

function assemble(program: readonly Instruction[]): Buffer {
  const bytes = Buffer.alloc(8 * program.length);
  for (const [index, [code, skipIfTrue, skipIfFalse, operand]] of program.entries()) {
    bytes.writeUInt16LE(code, 8 * index);
    bytes.set([skipIfTrue, skipIfFalse], 8 * index + 2);
    bytes.writeUInt32LE(operand, 8 * index + 4);
  }
  return bytes;
}

/**
 * Returns the program for a whole node. Calls that change a file's owner or a process's user succeed and do nothing,
 * because the runtime and tar would fail otherwise. It grants nothing: every process remains the cluster's owner.
 */
export function singleIdFilter(architecture: string): Buffer {
  const { audit = 0, numbers = [] } = systemCalls[architecture] ?? {};
  return assemble([
    [loadWord, 0, 0, offsets.architecture],
    [jumpIfEqual, 0, numbers.length + 1, audit],
    [loadWord, 0, 0, offsets.number],
    ...numbers.map((number, index): Instruction => [jumpIfEqual, numbers.length - index, 0, number]),
    [returnValue, 0, 0, allow],
    [returnValue, 0, 0, returnErrno],
  ]);
}

function rejectOtherId(argumentIndex: number): readonly Instruction[] {
  return [
    [loadWord, 0, 0, offsets.firstArgument + 8 * argumentIndex],
    [jumpIfEqual, 2, 0, 0],
    [jumpIfEqual, 1, 0, unchangedId],
    [returnValue, 0, 0, returnErrno | einval],
  ];
}

/**
 * Returns the program for a container on such a node. A switch to another user or group fails again, as it does
 * without any filter. If two filters return an error number, the kernel takes that of the one that was added last.
 */
export function userSwitchFilter(architecture: string): Buffer {
  const { audit = 0, switches = {} } = systemCalls[architecture] ?? {};
  const checks = Object.entries(switches).flatMap(([number, idCount]): readonly Instruction[] => {
    const ofArguments = Array.from({ length: idCount }, (_, index) => rejectOtherId(index)).flat();
    return [[loadWord, 0, 0, offsets.number], [jumpIfEqual, 0, ofArguments.length, Number(number)], ...ofArguments];
  });
  return assemble([
    [loadWord, 0, 0, offsets.architecture],
    [jumpIfEqual, 0, checks.length, audit],
    ...checks,
    [returnValue, 0, 0, allow],
  ]);
}
