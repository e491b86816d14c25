import { CommandError } from '../command-error.ts';
import type { Executable } from '../process.ts';

const digitsMax = 10_000;
const guardDigits = 10;

/** Returns arctan(1/x), multiplied by `scale`. */
function arctanOfInverse(x: bigint, scale: bigint): bigint {
  let sum = 0n;
  for (let [power, divisor] = [scale / x, 1n]; power !== 0n; [power, divisor] = [-power / (x * x), divisor + 2n])
    sum += power / divisor;
  return sum;
}

/** Supports only `print bpi(DIGITS)`, the Job example of the Kubernetes documentation. It uses Machin's formula. */
export const perl: Executable = ({ argv, out }) => {
  const digits = Number(/^print bpi\((\d+)\);?$/.exec(argv.at(-1) ?? '')?.[1]);
  if (!(digits >= 2 && digits <= digitsMax))
    throw new CommandError(`only "print bpi(DIGITS)" with up to ${digitsMax} digits is simulated`);
  const [scale, guard] = [10n ** BigInt(digits - 1 + guardDigits), 10n ** BigInt(guardDigits)];
  const pi = 16n * arctanOfInverse(5n, scale) - 4n * arctanOfInverse(239n, scale);
  out(`3.${String((pi + guard / 2n) / guard).slice(1)}\n`);
  return 0;
};
