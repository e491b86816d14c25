import { conditionsOf, type NestedCondition } from '../../../diagnosis/model/conditions.ts';
import { shortName } from '../short-name.ts';
import { asFailure, type Describer } from './description.ts';

/** Describes a condition, at any depth of the status, that starts or stops failing. */
export const describeConditions: Describer = ({ before, after }) => {
  if (before === undefined || after === undefined) return undefined;
  const earlier = conditionsOf(before);
  const isNews = ({ scope, type, health, reason }: NestedCondition): boolean => {
    const old = earlier.find((one) => one.scope === scope && one.type === type);
    if (health === 'failing') return old?.health !== 'failing' || old.reason !== reason;
    return health === 'healthy' && old?.health !== 'healthy';
  };
  const changed = conditionsOf(after).find(isNews);
  if (changed === undefined) return undefined;
  const name = shortName(after.metadata.name ?? '');
  const state = `${changed.type}=${changed.status}`;
  const reason = changed.health === 'failing' && changed.reason !== '' ? `: ${changed.reason}` : '';
  const text = { en: `reported ${state} for \`${name}\`${reason}`, ko: `\`${name}\` ${state} 보고${reason}` };
  return changed.health === 'failing' ? asFailure(text) : text;
};
