/** Reads the configuration files that components' flags name, as the components will when they start. */
import { readFileSync, statSync } from 'node:fs';
import type { Features } from '../../api/features/features.ts';
import { readFeatures } from '../../api/features/read-features.ts';
import { readYaml, rejectRepeatedKeys } from '../../api/yaml/read-yaml.ts';
import { readPolicy } from '../../apiserver/audit/policy.ts';
import { readAuthenticationFile } from '../../apiserver/authentication/authentication-file.ts';
import { compileClaimExpression } from '../../apiserver/authentication/expressions.ts';
import { parsePolicies } from '../../apiserver/authorization/abac.ts';
import { readAuthorizationFile } from '../../apiserver/authorization/authorization-file.ts';
import { compileMatchCondition } from '../../apiserver/authorization/match-condition.ts';
import { readEncryptionConfig } from '../../apiserver/storage/encryption/encryption-config.ts';
import { withoutSourceExcerpt } from '../../base/errors.ts';
import { decodeText } from '../../base/files/text-file.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { argsOf, type ComponentName } from '../model/config/component-settings.ts';
import { flagFiles } from '../host/host-paths.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { readSchedulerConfig } from '../../scheduler/config/config-file.ts';

/** Throws if the component would reject the file. */
type FileCheck = (file: string, features: Features, warn: (text: string) => void) => unknown;

const textOf = (file: string): string => decodeText(readFileSync(file));
const strictYamlOf = (file: string): unknown => readYaml(textOf(file), rejectRepeatedKeys);

/** The admission configuration is missing, because it can name further files of the node. */
const fileChecks: Readonly<Record<string, FileCheck>> = {
  'kube-scheduler --config': readSchedulerConfig,
  'kube-apiserver --audit-policy-file': (file, _, warn) => readPolicy(readYaml(textOf(file)), warn),
  'kube-apiserver --encryption-provider-config': (file) => readEncryptionConfig(strictYamlOf(file)),
  'kube-apiserver --authorization-policy-file': (file) => parsePolicies(file, textOf(file)),
  'kube-apiserver --authentication-config': (file, { version }) =>
    readAuthenticationFile(strictYamlOf(file), (expression, over, result) =>
      compileClaimExpression(expression, over, result, version),
    ),
  'kube-apiserver --authorization-config': (file, { version }) =>
    readAuthorizationFile(strictYamlOf(file), (expression) => compileMatchCondition(expression, version)),
};

function featuresOf(spec: ClusterSpec, component: ComponentName, version: KubernetesVersion): Features {
  const flags = argsOf(spec, component).filter(({ name }) => name === 'feature-gates');
  const pairs = flags.flatMap(({ value }) => value.split(',')).map((pair) => pair.trim().split('='));
  const gates = new Map(pairs.flatMap(([name, value]) => (name && value ? [[name, value] as const] : [])));
  return readFeatures(gates, version).features;
}

/** Throws an OptionError for a file that would keep its component from starting, and returns warnings. */
export function checkFlagFileContents(spec: ClusterSpec, version: KubernetesVersion): readonly string[] {
  const warnings: string[] = [];
  for (const { arg, hostPath } of flagFiles(spec)) {
    const check = fileChecks[`${arg.component} --${arg.name}`];
    // A missing file is reported with the cluster's other settings.
    if (check === undefined || hostPath === undefined || !statSync(hostPath, { throwIfNoEntry: false })) continue;
    const source = `${arg.component}: ${hostPath}`;
    try {
      check(hostPath, featuresOf(spec, arg.component, version), (text) => warnings.push(`${source}: ignoring ${text}`));
    } catch (err) {
      // The excerpt could show an encryption key.
      throw new OptionError(`${source}: ${withoutSourceExcerpt(err).message}`);
    }
  }
  return warnings;
}
