import {
  settingRows,
  specOf,
  type ClusterSpec,
  type SettingRow,
} from '../../pkg/cluster/model/settings/cluster-spec.ts';
import { withSource, hostPathOf } from '../../pkg/cluster/model/settings/spec-values.ts';
import type { CommandLine, FlagRow } from './command-line.ts';

function defaultSentence({ default: value }: SettingRow): string {
  const text = typeof value === 'object' ? (value as { readonly computed?: string }).computed : value;
  return typeof text === 'string' || typeof text === 'number' ? ` Default: ${text}.` : '';
}

/** Returns the flags of the settings that `isWanted` accepts, described for a new cluster or for an existing one. */
export function settingFlags(
  cluster: 'new' | 'existing',
  isWanted: (row: SettingRow) => boolean = () => true,
): readonly FlagRow[] {
  return settingRows.filter(isWanted).flatMap((row) => {
    const { flag, short, type, description, changeDescription = description } = row;
    const text = cluster === 'new' ? description + defaultSentence(row) : changeDescription;
    return flag === false ? [] : [{ ...type.syntax, name: flag, short, description: text }];
  });
}

/** Merges flags into the settings of a config file. Flags override values and extend lists. */
export function specOfFlags(line: CommandLine, directory: string, file: ClusterSpec = {}): ClusterSpec {
  return specOf(({ name, label, flag, type }) => {
    const texts = flag === false ? undefined : line.all(flag);
    return texts === undefined ? file[name] : withSource(label, () => type.fromFlag(texts, directory, file[name]));
  });
}

/** Returns the absolute path that a flag names. */
export function pathFlag(line: CommandLine, flag: string): string | undefined {
  const text = line.text(flag);
  return text === undefined ? undefined : hostPathOf(text, process.cwd());
}
