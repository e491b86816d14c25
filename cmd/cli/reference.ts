import type { OptionTable } from '../../pkg/base/options.ts';
import { checkOperatorOptions } from '../check-operator/options.ts';
import { settingRows } from '../../pkg/cluster/settings/cluster-spec.ts';
import { components, tools } from '../coxswain/subcommands.ts';
import { diagnoseDescription, diagnoseFlags } from '../diagnose/help.ts';
import { clusterFlags } from './cluster-flags.ts';
import type { CommandRow } from './command-line.ts';
import { commands } from './commands.ts';
import { flagDescription, flagSyntax, nameRules, usageLine, visibleFlags, wrapped } from './help.ts';
import { controlPlaneOptions } from '../control-plane/options.ts';
import { envtestAssetsOptions } from '../envtest-assets/options.ts';
import { playgroundOptions } from '../playground/options.ts';
import { aliases } from './cluster-aliases.ts';

const variables = {
  COXSWAIN_CLUSTER: 'Selects the cluster when a command has no NAME.',
  COXSWAIN_OFFLINE: 'With `1`, makes `--offline` the default.',
  KUBECONFIG: 'Lists the kubeconfig files. The first one that exists gets the context, or else the last one.',
  XDG_STATE_HOME: 'Holds the clusters, in `coxswain/clusters`. The default is `~/.local/state`.',
  XDG_CACHE_HOME:
    'Holds the images that clusters share, in `coxswain`. The default is `~/.cache`, or `/var/cache` for root.',
};

/** Formats quoted commands as code. */
const markdown = (description: string): string => description.replace(/"([^"]{2,})"/g, '`$1`');
const paragraph = (description: string): string => wrapped(markdown(description), 0, 120);

function table(heading: string, rows: readonly (readonly [string, string])[]): readonly string[] {
  const lines = rows.map(([name, description]) => `| \`${name}\` | ${markdown(description)} |`);
  return rows.length === 0 ? [] : [[`| ${heading} | Description |`, '|---|---|', ...lines].join('\n')];
}

function section(name: string, command: CommandRow): readonly string[] {
  return [
    `## coxswain ${name}`,
    paragraph(`${command.summary}. ${command.details ?? ''}`.trim()),
    `Usage: \`${usageLine(name, command)}\``,
    ...table(
      'Flag',
      visibleFlags(command).map((flag) => [flagSyntax(flag), flagDescription(flag)]),
    ),
  ];
}

/** The section of a command that is described by an option table. */
function optionsSection({ name, description, usage = '[options]', rows }: OptionTable): readonly string[] {
  return [
    `## ${name}`,
    paragraph(description),
    `Usage: \`${name} ${usage}\``,
    ...table(
      'Flag',
      rows.map((row) => [
        `${row.short === undefined ? '' : `-${row.short}, `}--${row.name}${row.type === 'bool' ? '[=BOOL]' : ` ${row.type.toUpperCase()}`}`,
        `${row.description}${row.default === undefined ? '' : ` The default is \`${row.default}\`.`}`,
      ]),
    ),
  ];
}

/** The text of docs/reference/cli.md. */
export function cliReference(): string {
  const directoryFlags = clusterFlags.filter(({ hidden }) => hidden !== true);
  const parts = [
    '# CLI reference',
    '<!-- Generated from cmd/cli/commands.ts. To update it, run: UPDATE=1 npx jest cmd/cli/reference.test.ts -->',
    paragraph(
      '[Clusters](../clusters.md) explains the tasks behind these commands. Without a NAME, a command follows the first rule that applies:',
    ),
    nameRules.map((rule, index) => `${index + 1}. ${wrapped(markdown(rule), 3, 120)}`).join('\n'),
    'The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line or config file.',
    ...Object.entries(commands).flatMap(([name, command]) => section(name, command)),
    '## coxswain diagnose',
    paragraph(diagnoseDescription.replaceAll('\n', ' ')),
    'Usage: `coxswain diagnose [flags]`',
    ...table('Flag', diagnoseFlags),
    '## coxswain what-if',
    paragraph(
      '[Predict the effect](../what-if.md) of a change. COMMAND is "upgrade", or a kubectl command that modifies objects, with its own flags.',
    ),
    'Usage: `coxswain what-if COMMAND [flags]`',
    ...table('Flag', [
      ['-o, --output FORMAT', 'Print the result as text or json.'],
      ['--kubeconfig, --context', 'Select the cluster, as in kubectl.'],
    ]),
    ...[checkOperatorOptions, controlPlaneOptions, envtestAssetsOptions, playgroundOptions].flatMap(optionsSection),
    '## Environment variables',
    ...table('Variable', Object.entries(variables)),
    '## Tools and components',
    'Each of these subcommands prints its own flags with `--help`.',
    ...table('Subcommand', Object.entries({ ...tools, ...components })),
    '## coxswain cluster',
    paragraph(
      'The commands of "coxswain cluster" are aliases that the Make targets call. They take the settings of "coxswain create", and these flags.',
    ),
    ...table(
      'Command',
      Object.entries(aliases).map(([name, { summary }]) => [name, summary]),
    ),
    ...table(
      'Flag',
      directoryFlags.map((flag) => [flagSyntax(flag), flagDescription(flag)]),
    ),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** The table of settings in docs/reference/configuration.md. */
export function settingsReference(): string {
  const rows = settingRows.flatMap(({ field, flag, type, drivers, withQuick, isSaved, isChangeable }) => {
    const supported = [...drivers, ...(withQuick ? ['quick'] : [])].join(', ');
    const set = isChangeable ? 'Any time' : isSaved ? 'At creation, or by the snapshot' : 'At creation';
    const cells = [`\`${field}\``, flag === false ? '' : `\`--${flag}\``, markdown(type.shape), supported, set];
    return field === false ? [] : [`| ${cells.join(' | ')} |\n`];
  });
  return `| Field | Flag | Value | Clusters | When it is set |\n|---|---|---|---|---|\n${rows.join('')}`;
}
