/** The directives that nodes support. docs/reference/unit-files.md lists them. */
import { parseUnitBoolean, parseTimeSpanMs } from './syntax.ts';

/** Returns the value as the supervisor reads it, or undefined if it is invalid or not supported. */
type Normalize = (value: string, service: string) => string | undefined;

export interface Directive {
  readonly sections: readonly string[];
  readonly normalize: Normalize;
  /** Matches the values that only systemd supports. It ignores other values that `normalize` rejects. */
  readonly unsupported?: RegExp;
  /** Each line adds a value. Otherwise the last line counts. */
  readonly isList?: true;
  readonly default?: string;
}

function matching(pattern: RegExp): Normalize {
  return (value) => (pattern.test(value) ? value : undefined);
}

function timeSpan(value: string): string | undefined {
  const spanMs = parseTimeSpanMs(value);
  return spanMs === undefined ? undefined : `${spanMs}ms`;
}

function yesOrNo(value: string): string | undefined {
  const isTrue = parseUnitBoolean(value);
  if (isTrue === undefined) return undefined;
  return isTrue ? 'yes' : 'no';
}

function serviceType(value: string, service: string): string | undefined {
  const types = ['simple', 'exec', 'oneshot', ...(service === 'containerd' ? ['notify'] : [])];
  return types.includes(value) ? value : undefined;
}

const text: Normalize = (value) => value;
const absolutePath = matching(/^\//);
const accountName = matching(/^[\w.][\w.@$-]*$/);

const table = {
  Description: { sections: ['Unit'], normalize: text },
  Documentation: { sections: ['Unit'], normalize: text, isList: true },
  After: { sections: ['Unit'], normalize: text, isList: true },
  Wants: { sections: ['Unit'], normalize: text, isList: true },
  Requires: { sections: ['Unit'], normalize: text, isList: true },
  ConditionPathExists: { sections: ['Unit'], normalize: matching(/^!?\//), unsupported: /^\|/, isList: true },
  StartLimitIntervalSec: { sections: ['Unit'], normalize: timeSpan, default: '10000ms' },
  StartLimitBurst: { sections: ['Unit', 'Service'], normalize: matching(/^(0|[1-9]\d*)$/), default: '5' },
  Type: {
    sections: ['Service'],
    normalize: serviceType,
    unsupported: /^(forking|dbus|idle|notify|notify-reload)$/,
    default: 'simple',
  },
  ExecStartPre: { sections: ['Service'], normalize: text, isList: true },
  ExecStart: { sections: ['Service'], normalize: text, isList: true },
  ExecReload: { sections: ['Service'], normalize: text, isList: true },
  Environment: { sections: ['Service'], normalize: text, isList: true },
  EnvironmentFile: { sections: ['Service'], normalize: matching(/^-?\//), isList: true },
  WorkingDirectory: { sections: ['Service'], normalize: absolutePath, unsupported: /^[-~]/ },
  // An invalid name must not let the service run as root.
  User: { sections: ['Service'], normalize: accountName, unsupported: /./ },
  Group: { sections: ['Service'], normalize: accountName, unsupported: /./ },
  SupplementaryGroups: { sections: ['Service'], normalize: text, isList: true },
  UMask: { sections: ['Service'], normalize: matching(/^0?[0-7]{1,3}$/) },
  OOMScoreAdjust: { sections: ['Service'], normalize: matching(/^-?(\d{1,3}|1000)$/) },
  Restart: {
    sections: ['Service'],
    normalize: matching(/^(no|always|on-success|on-failure|on-abnormal|on-abort)$/),
    unsupported: /^on-watchdog$/,
    default: 'no',
  },
  RestartSec: { sections: ['Service'], normalize: timeSpan, default: '100ms' },
  RemainAfterExit: { sections: ['Service'], normalize: yesOrNo, default: 'no' },
  TimeoutStopSec: { sections: ['Service'], normalize: timeSpan, default: '90000ms' },
  KillMode: {
    sections: ['Service'],
    normalize: matching(/^(control-group|process)$/),
    unsupported: /^(mixed|none)$/,
    default: 'control-group',
  },
  LimitNOFILE: {
    sections: ['Service'],
    normalize: matching(/^([1-9]\d*|infinity)$/),
    unsupported: /^(\d+|infinity):|^0$/,
  },
  'X-WaitForPath': { sections: ['Service'], normalize: absolutePath },
  'X-EnvironmentScript': { sections: ['Service'], normalize: absolutePath },
  WantedBy: { sections: ['Install'], normalize: matching(/(^|\s)(multi-user|default)\.target(\s|$)/) },
} as const satisfies Readonly<Record<string, Directive>>;

export type DirectiveName = keyof typeof table;
export const directives: Readonly<Record<DirectiveName, Directive>> = table;
export const directiveNames = Object.keys(table) as readonly DirectiveName[];

export function findDirective(section: string, key: string): DirectiveName | undefined {
  // kubeadm's unit has this older name.
  if (key === 'StartLimitInterval') return 'StartLimitIntervalSec';
  return directiveNames.find((name) => name === key && directives[name].sections.includes(section));
}
