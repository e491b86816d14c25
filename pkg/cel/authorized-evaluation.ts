import {
  type AuthorizationDecision,
  type AuthorizationHost,
  type AuthorizationCheck,
  PendingAuthorization,
} from './library/authorizer.ts';
import type { EvaluateOptions, EvaluationOutcome, Program } from './program.ts';
import type { CelValue } from './values.ts';

/** The most authorization checks of one evaluation; the cost limit allows fewer. */
export const checksMax = 64;

export interface AuthorizedEvaluation {
  readonly program: Program;
  /** Returns the variables of the expression; pass `host` to `authorizerValue` and `requestResourceValue`. */
  readonly bindings: (host: AuthorizationHost) => Readonly<Record<string, CelValue>>;
  readonly authorize: (question: AuthorizationCheck) => Promise<AuthorizationDecision>;
  readonly options?: EvaluateOptions;
}

/**
 * Evaluates a program whose authorization checks are asynchronous. When the result of a check is missing, the
 * evaluation stops, awaits it and starts over. Each check is made once; the cost is that of the last, complete run.
 */
export async function evaluateAuthorized({
  program,
  bindings,
  authorize,
  options,
}: AuthorizedEvaluation): Promise<EvaluationOutcome> {
  const responses = new Map<string, AuthorizationDecision>();
  const bound = bindings((question) => responses.get(JSON.stringify(question)));
  for (;;) {
    try {
      return program.tryEvaluate(bound, options);
    } catch (thrown) {
      if (!(thrown instanceof PendingAuthorization)) throw thrown;
      if (responses.size >= checksMax)
        return { kind: 'error', code: 'runtime', message: `more than ${checksMax} authorization checks`, cost: 0 };
      responses.set(JSON.stringify(thrown.question), await authorize(thrown.question));
    }
  }
}
