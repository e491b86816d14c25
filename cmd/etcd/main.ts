import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { runMain } from '../../pkg/base/main.ts';
import { createLogger, type LogLevel } from '../../pkg/base/create-logger.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { memberConfig, unprotectedPortWarnings, type MemberConfig } from '../../pkg/etcd/config.ts';
import { EtcdMember, etcdVersion } from '../../pkg/etcd/member.ts';
import { TokenError } from '../../pkg/etcd/token/token-error.ts';
import { gatherFlags } from './command-line.ts';
import { etcdOptions } from '../../pkg/etcd/flags/options.ts';

const versionText = `etcd Version: ${etcdVersion}\nGit SHA: Not provided (this is Coxswain)\nGo Version: none (Node.js ${process.version})\nGo OS/Arch: ${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}\n`;

interface Settings {
  readonly options: Options;
  readonly config: MemberConfig;
  readonly warnings: readonly string[];
}

function settingsOf(argv: readonly string[]): Settings {
  const line = gatherFlags(argv, process.env, etcdOptions);
  const options = parseOptions(
    {
      name: 'etcd',
      version: etcdVersion,
      description:
        'Run one etcd member: a Raft-replicated key-value store with history, watches and leases. Every flag can also be set as ETCD_NAME_OF_FLAG.',
      rows: etcdOptions,
      // They are rejected below, in upstream's words.
      argumentsMax: Infinity,
    },
    line.argv,
  );
  if (options.args.length > 0) throw new OptionError(`'${options.args[0]}' is not a valid flag`);
  return {
    options,
    config: memberConfig(options),
    warnings: [...line.warnings, ...checkFlags(options)],
  };
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv.includes('--version') || argv.includes('-version')) {
    process.stdout.write(versionText);
    process.exit(0);
  }
  let settings: Settings;
  try {
    settings = settingsOf(argv);
  } catch (cause) {
    if (!(cause instanceof OptionError) && !(cause instanceof TokenError)) throw cause;
    process.stderr.write(`etcd: ${cause.message}\n`);
    process.exit(2);
  }
  const { options, config, warnings } = settings;
  const logger = createLogger('etcd', options.string('log-level') as LogLevel);
  for (const warning of warnings) logger.warn({ warning }, 'ignoring a setting that has no effect');
  for (const warning of unprotectedPortWarnings(config)) logger.warn({ warning }, 'certificates are not required');
  // Opening the data directory may also throw an OptionError, when the flags contradict it.
  await runMain(logger, (signal) =>
    new EtcdMember(config, { clock: new SystemClock(), random: new SystemRandom(), logger }).run(signal),
  );
}
