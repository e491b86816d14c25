import { yamlText } from '../../api/yaml/yaml-text.ts';
import { installedGitVersion } from '../../base/installed-version.ts';
import { jsonText } from '../../base/json-text.ts';
import { OptionError } from '../../base/options.ts';
import type { Invocation } from './invocation.ts';
import { printLine } from './environment.ts';

export function version({ options }: Invocation): void {
  const kubernetesVersion = installedGitVersion();
  const [major = '', minor = ''] = kubernetesVersion.slice(1).split('.');
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const clientVersion = { major, minor, gitVersion: kubernetesVersion, platform: `linux/${architecture}` };
  const form = options.string('output');
  if (form === '')
    printLine(
      `kubeadm version: &version.Info{Major:"${major}", Minor:"${minor}", GitVersion:"${kubernetesVersion}", Platform:"${clientVersion.platform}"}`,
    );
  else if (form === 'short') printLine(kubernetesVersion);
  else if (form === 'json') printLine(jsonText({ clientVersion }, 2));
  else if (form === 'yaml') process.stdout.write(yamlText({ clientVersion }));
  else throw new OptionError(`invalid output format: ${form}; valid formats: short, json, yaml`);
}
