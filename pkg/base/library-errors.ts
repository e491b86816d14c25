/** The boundary of the library's entry points. Whatever fails inside it, the caller gets a ClusterError. */
import { type AdviceStyle, formatAdvice } from './advice.ts';
import { ClusterError, type ClusterErrorCode } from './cluster-error.ts';
import { errorCode, errorMessage } from './errors.ts';
import { OptionError } from './option-error.ts';

const correctCall = 'correct the arguments of the call';

function classify(err: unknown): readonly [code: ClusterErrorCode, fix: string] {
  // Not `instanceof`: inside Jest, errors of Node's own modules belong to another realm.
  const { name, path } = Object(err) as { readonly name?: unknown; readonly path?: unknown };
  const code = errorCode(err) ?? '';
  if (name === 'AbortError') return ['aborted', 'repeat the call with a signal that is not aborted'];
  if (name === 'TimeoutError') return ['timeout', 'repeat the call with more time'];
  if (name === 'TypeError' || /^ERR_(INVALID_ARG|OUT_OF_RANGE|SOCKET_BAD_PORT)/.test(code)) {
    return ['bad-option', correctCall];
  }
  if (code === 'ENOSPC' || code === 'EDQUOT') return ['disk-full', 'free some disk space'];
  if (code === 'EADDRINUSE') return ['port-taken', 'choose another port, or stop the process that uses this one'];
  if (code === 'ECONNREFUSED') return ['not-up', 'check that the cluster is running'];
  if (typeof path === 'string') return ['bad-file', `check the path ${path} and its permissions`];
  return ['command-failed', 'correct the cause, and repeat the call'];
}

function libraryError(err: unknown, style: AdviceStyle): ClusterError {
  if (err instanceof ClusterError) return Object.assign(err, { fix: formatAdvice(err.advice, style) });
  if (err instanceof OptionError) {
    return new ClusterError('bad-option', formatAdvice(err.advice, style), correctCall, { cause: err });
  }
  const [code, fix] = classify(err);
  return new ClusterError(code, errorMessage(err), fix, { cause: err });
}

/** Returns a function that throws or rejects only with a ClusterError, whose advice is written in `style`. */
export function withClusterErrors<Args extends readonly unknown[], Result>(
  call: (...args: Args) => Result,
  style: AdviceStyle = {},
): (...args: Args) => Result {
  const fail = (err: unknown): never => {
    throw libraryError(err, style);
  };
  return (...args) => {
    try {
      const result = call(...args);
      // The promises of Node's own modules can belong to another realm too.
      const isPromise = typeof (result as Partial<Promise<unknown>> | undefined)?.catch === 'function';
      return isPromise ? ((result as Promise<unknown>).catch(fail) as Result) : result;
    } catch (err) {
      return fail(err);
    }
  };
}

/** Applies `withClusterErrors` to every method of an object, so that a new method cannot be forgotten. */
export function methodsWithClusterErrors<Target extends object>(target: Target, style: AdviceStyle = {}): Target {
  const wrappers = new WeakMap<object, unknown>();
  return new Proxy(target, {
    get(_, key) {
      const member: unknown = Reflect.get(target, key);
      // Test runners replace methods with mocks, which must keep their properties.
      if (typeof member !== 'function' || key === 'constructor' || 'mock' in member) return member;
      if (!wrappers.has(member)) wrappers.set(member, withClusterErrors(member.bind(target) as () => unknown, style));
      return wrappers.get(member);
    },
  });
}
