import { compile, perCallCostLimit } from '../../cel/compile.ts';
import { declareEnvironment, type Environment } from '../../cel/environment.ts';
import { toCel } from '../../cel/schema/to-cel.ts';
import { toJson } from '../../cel/schema/to-json.ts';
import { dynType, formatType, listOf, mapOf, objectType, stringType, type CelType } from '../../cel/types.ts';
import type { CompileExpression } from './authentication-file.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

const claimsType = mapOf(stringType, dynType);
const userType = objectType('kubernetes.UserInfo', {
  username: stringType,
  uid: stringType,
  groups: listOf(stringType),
  extra: mapOf(stringType, listOf(stringType)),
});
const types: Readonly<Record<'claims' | 'user', CelType>> = { claims: claimsType, user: userType };
const environments = new Map<string, Environment>();

function environmentOf(over: 'claims' | 'user'): Environment {
  return environments.getOrInsertComputed(over, () => declareEnvironment({ variables: { [over]: types[over] } }));
}

/** Reports whether a result type is allowed for the use of an expression. */
function fits(type: CelType, use: 'string' | 'strings' | 'bool'): boolean {
  if (type.kind === 'dyn') return use !== 'bool';
  if (use === 'bool') return type.kind === 'bool';
  if (type.kind === 'string') return true;
  return use === 'strings' && type.kind === 'list' && (type.element.kind === 'string' || type.element.kind === 'dyn');
}

/**
 * Compiles CEL over `claims`, or over `user` with username, uid, groups and extra. Throws when it does not compile or
 * has the wrong result type.
 */
export const compileClaimExpression = (
  text: string,
  over: 'claims' | 'user',
  use: 'string' | 'strings' | 'bool',
  version: KubernetesVersion,
): ReturnType<CompileExpression> => {
  const program = compile(text, { ...environmentOf(over), libraryVersion: () => version });
  if (!fits(program.resultType, use))
    throw new Error(
      `must evaluate to ${use === 'bool' ? 'bool' : use === 'string' ? 'string' : 'string or list(string)'}, not ${formatType(program.resultType)}`,
    );
  return (values) =>
    toJson(program.evaluate({ [over]: toCel(values[over], types[over]) }, { costLimit: perCallCostLimit }));
};
