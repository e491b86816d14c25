import type { Step } from '../../base/tracing/step.ts';
import { badRequest } from '../contracts/api-error.ts';
import { nodeNameOfUser as nodeNameOf } from '../contracts/user.ts';
import { checkJsonLimits } from '../../api/decode/json-text.ts';
import { TooLargeError } from '../../api/decode/errors.ts';

const texts = ['process', 'source', 'name'] as const;
const textLengthMax = 200;
/** Maximum number of steps in one batch. */
const stepsMax = 5000;

const isStep = (value: unknown): value is Step => {
  const step = value as Partial<Step> | null;
  return (
    typeof step === 'object' &&
    step !== null &&
    Number.isFinite(step.at) &&
    Number.isFinite(step.tookMs) &&
    texts.every((key) => typeof step[key] === 'string' && step[key].length <= textLengthMax)
  );
};

/** Parses a batch of steps. A node may report only its own. Throws 400. */
export function readSteps(text: string, user: string): readonly Step[] {
  let steps: unknown;
  try {
    checkJsonLimits(text);
    steps = JSON.parse(text);
  } catch (err) {
    if (err instanceof TooLargeError) throw err;
    throw badRequest('the request body must be a JSON list of steps');
  }
  if (!Array.isArray(steps) || steps.length > stepsMax || !steps.every(isStep))
    throw badRequest(
      `the request body must list at most ${stepsMax} steps, each with at, tookMs, process, source and name`,
    );
  const node = nodeNameOf(user);
  if (node !== undefined && steps.some(({ process }) => !process.endsWith(` ${node}`)))
    throw badRequest(`${user} can only report steps of its own node`);
  return steps;
}
