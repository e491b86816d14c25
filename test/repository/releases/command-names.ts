/** The commands and flags of `coxswain`, from the tables that its parsers use. */
import { checkOperatorOptions } from '../../../cmd/check-operator/options.ts';
import { flagTables } from '../../../cmd/cli/check-components.ts';
import { aliases, formerAliases, syntax as clusterSyntax } from '../../../cmd/cli/cluster-aliases.ts';
import type { CommandRow } from '../../../cmd/cli/command-line.ts';
import { commands } from '../../../cmd/cli/commands.ts';
import { kindCommands } from '../../../cmd/cli/kind/commands.ts';
import { optionRows as cloudRows } from '../../../cmd/cloud-controller-manager/options.ts';
import { optionRows as dnsRows } from '../../../cmd/cluster-dns/main.ts';
import { controlPlaneOptions } from '../../../cmd/control-plane/options.ts';
import type { components, tools } from '../../../cmd/coxswain/subcommands.ts';
import { optionRows as dockerRows } from '../../../cmd/cri-docker/main.ts';
import { optionRows as dashboardRows } from '../../../cmd/dashboard/main.ts';
import { diagnoseFlagTable } from '../../../cmd/diagnose/flags.ts';
import { envtestAssetsOptions } from '../../../cmd/envtest-assets/options.ts';
import { optionRows as ingressRows } from '../../../cmd/ingress-controller/main.ts';
import { kubeadmCommands } from '../../../cmd/kubeadm/main.ts';
import { optionRows as provisionerRows } from '../../../cmd/local-path-provisioner/main.ts';
import { optionRows as metricsRows } from '../../../cmd/metrics-server/main.ts';
import { optionRows as networkRows } from '../../../cmd/node-network/main.ts';
import { playgroundOptions } from '../../../cmd/playground/options.ts';
import { singleNodeOptions } from '../../../cmd/single-node/options.ts';
import { optionRows as vpaRows } from '../../../cmd/vpa/main.ts';
import type { OptionRow } from '../../../pkg/base/options.ts';
import { crictlAliases, crictlVerbs } from '../../../pkg/crictl/crictl.ts';
import { globalRows as crictlRows } from '../../../pkg/crictl/options.ts';
import { etcdctlCommands } from '../../../pkg/etcd/ctl/etcdctl.ts';
import { globalFlags as etcdctlFlags } from '../../../pkg/etcd/ctl/flags.ts';
import { etcdutlCommands } from '../../../pkg/etcd/utl/etcdutl.ts';
import { commonRows as kubeadmRows, rowsOf } from '../../../pkg/kubeadm/commands/options.ts';
import type { CommandTable } from '../../../pkg/kubectl/command.ts';
import { commands as kubectlCommands } from '../../../pkg/kubectl/commands.ts';
import { connectionFlags, globalFlags } from '../../../pkg/kubectl/flags/flag-sets.ts';
import { formerFlags } from '../../../pkg/kubectl/flags/former-flags.ts';
import type { Names } from './names.ts';

type Flags = readonly string[];

function spellings(name: string, short: string | undefined, takesValue: boolean): Flags {
  const suffix = takesValue ? '=' : '';
  return [`--${name}${suffix}`, ...(short === undefined ? [] : [`-${short}${suffix}`])];
}

const ofRows = (rows: readonly OptionRow[]): Flags =>
  rows.flatMap(({ name, short, type, formerName }) => [
    ...spellings(name, short, type !== 'bool'),
    ...(formerName === undefined ? [] : spellings(formerName, undefined, type !== 'bool')),
  ]);

const ofCommand = ({ flags }: CommandRow): Flags =>
  flags.flatMap(({ name, short, value, bare }) => [
    ...spellings(name, short, value !== undefined),
    ...(bare === undefined ? [] : spellings(name, short, false)),
  ]);

interface TableFlag {
  readonly type: string;
  readonly short?: string | undefined;
  readonly impliedValue?: string | undefined;
}

/** Reads a table of kubectl or etcdctl. */
const ofTable = (table: Readonly<Record<string, TableFlag>> = {}): Flags =>
  Object.entries(table).flatMap(([name, { type, short, impliedValue }]) => [
    ...spellings(name, short, type !== 'bool'),
    ...(type !== 'bool' && impliedValue !== undefined ? spellings(name, short, false) : []),
  ]);

function mapped<Row>(table: Readonly<Record<string, Row>>, flagsOf: (row: Row) => Flags): Names {
  return Object.fromEntries(Object.entries(table).map(([name, row]) => [name, flagsOf(row)]));
}

function below(parent: string, names: Names): Names {
  return Object.fromEntries(Object.entries(names).map(([scope, flags]) => [`${parent} ${scope}`.trim(), flags]));
}

function ofKubectl(table: CommandTable, parent = ''): Names {
  const scopes = Object.entries(table).flatMap(([name, command]) => {
    if (command.instead !== undefined) return [];
    const flags = ofTable({ ...formerFlags[parent + name], ...command.flags });
    const own = below(name, { '': flags, ...ofKubectl(command.commands ?? {}, `${parent}${name} `) });
    return [...Object.entries(own), ...(command.aliases ?? []).map((alias) => [alias, []] as const)];
  });
  return Object.fromEntries(scopes);
}

/** Each program has its own flags under '', and those of its subcommands under their names. */
const programs: Readonly<Record<keyof typeof tools | keyof typeof components | 'page' | 'play', Names>> = {
  kubectl: { '': ofTable({ ...connectionFlags, ...globalFlags }), ...ofKubectl(kubectlCommands) },
  kind: { '': [], ...mapped(kindCommands, ofCommand) },
  diagnose: { '': ofTable(diagnoseFlagTable) },
  'what-if': { '': ofTable(connectionFlags) },
  'check-operator': { '': ofRows(checkOperatorOptions.rows) },
  playground: { '': ofRows(playgroundOptions.rows) },
  play: { '': ofRows(playgroundOptions.rows) },
  page: { '': ofRows(dashboardRows) },
  'control-plane': { '': ofRows(controlPlaneOptions.rows) },
  'envtest-assets': { '': ofRows(envtestAssetsOptions.rows) },
  cluster: { '': ofCommand(clusterSyntax), ...mapped({ ...aliases, ...formerAliases }, () => []) },
  etcd: { '': ofRows(flagTables.etcd.rows) },
  etcdctl: { '': ofTable(etcdctlFlags), ...mapped(etcdctlCommands, ({ flags }) => ofTable(flags)) },
  etcdutl: { '': [], ...mapped(etcdutlCommands, ({ rows }) => ofRows(rows)) },
  'kube-apiserver': { '': ofRows(flagTables['kube-apiserver'].rows) },
  'kube-controller-manager': { '': ofRows(flagTables['kube-controller-manager'].rows) },
  'cloud-controller-manager': { '': ofRows(cloudRows) },
  'kube-scheduler': { '': ofRows(flagTables['kube-scheduler'].rows) },
  kubelet: { '': ofRows(flagTables.kubelet.rows) },
  'cri-docker': { '': ofRows(dockerRows) },
  'kube-proxy': { '': ofRows(flagTables['kube-proxy'].rows) },
  'node-network': { '': ofRows(networkRows) },
  'cluster-dns': { '': ofRows(dnsRows) },
  'metrics-server': { '': ofRows(metricsRows) },
  'ingress-controller': { '': ofRows(ingressRows) },
  'local-path-provisioner': { '': ofRows(provisionerRows) },
  vpa: { '': ofRows(vpaRows) },
  kubeadm: {
    '': ofRows(kubeadmRows),
    ...Object.fromEntries(kubeadmCommands.map((each) => [each.commandPath.join(' '), ofRows(rowsOf(each.flags))])),
  },
  crictl: {
    '': ofRows(crictlRows),
    ...mapped(crictlVerbs, ({ rows }) => ofRows(rows)),
    ...mapped(crictlAliases, () => []),
  },
  'all-in-one': { '': [] },
  'single-node': { '': ofRows(singleNodeOptions.rows) },
};

export function commandNames(): Names {
  const ofPrograms = Object.entries(programs).flatMap(([name, scopes]) => Object.entries(below(name, scopes)));
  return below('coxswain', { ...mapped(commands, ofCommand), ...Object.fromEntries(ofPrograms) });
}
