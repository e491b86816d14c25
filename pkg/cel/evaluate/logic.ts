import { CelOptional, Failure, type Outcome } from '../values.ts';
import { charge } from './frame.ts';
import type { Planned } from './planned.ts';

const noOverload = new Failure('no such overload');

function failureOf(left: Outcome, right: Outcome): Failure {
  if (left instanceof Failure) return left;
  return typeof left === 'boolean' && right instanceof Failure ? right : noOverload;
}

/** `&&`: false when either side is false, even if the other one fails. */
export function planAnd({ run: leftStep }: Planned, { run: rightStep }: Planned): Planned {
  return {
    run: (frame) => {
      const left = leftStep(frame);
      if (left === false) return false;
      const right = rightStep(frame);
      if (right === false) return false;
      return left === true && right === true ? true : failureOf(left, right);
    },
  };
}

/** `||`: true when either side is true, even if the other one fails. */
export function planOr({ run: leftStep }: Planned, { run: rightStep }: Planned): Planned {
  return {
    run: (frame) => {
      const left = leftStep(frame);
      if (left === true) return true;
      const right = rightStep(frame);
      if (right === true) return true;
      return left === false && right === false ? false : failureOf(left, right);
    },
  };
}

/** `?:`: evaluates only one branch. */
export function planConditional({ run: condition }: Planned, yes: Planned, no: Planned): Planned {
  const whenTrue = yes.uncharged ?? yes.run;
  const whenFalse = no.uncharged ?? no.run;
  const run = (frame: Parameters<typeof condition>[0]): Outcome => {
    const chosen = condition(frame);
    if (chosen === true) return whenTrue(frame);
    if (chosen === false) return whenFalse(frame);
    return chosen instanceof Failure ? chosen : noOverload;
  };
  return { run, uncharged: run };
}

/** The loop condition of `all` and `exists`. An error does not end the loop. */
export function planNotStrictlyFalse({ run: step }: Planned): Planned {
  return {
    run: (frame) => {
      const value = step(frame);
      charge(frame, 1);
      return value !== false;
    },
  };
}

/** `a.or(b)` and `a.orValue(b)`: evaluate b only when a is none. An a that is not optional is the result. */
export function planOrOptional(
  [{ run: leftStep }, { run: rightStep }]: readonly [Planned, Planned],
  unwrap: boolean,
): Planned {
  return {
    run: (frame) => {
      const left = leftStep(frame);
      if (!(left instanceof CelOptional)) return left;
      if (left.value === undefined) return rightStep(frame);
      return unwrap ? left.value : left;
    },
  };
}
