import { type Advice, formatAdvice } from '../base/advice.ts';
import { OptionError } from '../base/option-error.ts';
import { ClusterError } from '../cluster-model/contracts/cluster-error.ts';
import { settingRows } from '../cluster-model/settings/cluster-spec.ts';

const optionsByFlag = new Map<unknown, string | false>([
  ...settingRows.map(({ flag, field }) => [flag, field] as const),
  ['state-dir', 'stateDirectory'],
  ['from', 'from'],
  ['retain', 'temporary: false'],
]);

/** Turns `--api-port=PORT` into `apiPort: PORT`. Quoted commands keep their flags. */
function withOptionNames(text: string): string {
  return text.replaceAll(/"[^"]*"|(?<![\w-])--([a-z][a-z-]*)(=?)/g, (match, flag?: string, equals?: string) => {
    const option = optionsByFlag.get(flag);
    if (typeof option !== 'string') return match;
    return equals === '=' ? `${option}: ` : option;
  });
}

/** Makes advice name the options of `startCluster()` instead of flags, and makes its commands select this cluster. */
export function rewordText(text: Advice, stateDirectory: string): string {
  return withOptionNames(formatAdvice(text, { cluster: { stateDirectory } }));
}

export function rewordForLibrary(err: unknown, stateDirectory: string): unknown {
  if (err instanceof OptionError) return new OptionError(withOptionNames(err.message));
  if (!(err instanceof ClusterError)) return err;
  return Object.assign(err, { fix: rewordText(err.advice, stateDirectory) });
}
