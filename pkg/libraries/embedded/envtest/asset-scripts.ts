import { emulatedVersionFlags } from '../../../base/flags/emulated-version-flag.ts';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { batchQuote, shellQuote } from '../../../base/shell/quote.ts';

/** The values that are written into the scripts. */
export interface AssetParts {
  readonly node: string;
  /** The lines that a shell script needs before it runs `node`. */
  readonly setupLines?: readonly string[];
  /** The entry point that dispatches to a subcommand. */
  readonly start: string;
  /** The default list of controllers, in the syntax of kube-controller-manager's --controllers. '' runs none. */
  readonly controllers: string;
  readonly kubernetesVersion?: KubernetesVersion | undefined;
}

/** The environment variable that overrides the default list of controllers. */
export const controllersVariable = 'COXSWAIN_ENVTEST_CONTROLLERS';

/**
 * envtest stops its servers after a normal run, but not when the test is killed or times out. This loop covers those
 * cases. `exec` keeps the PID, so $$ is the server.
 */
const exitWithTest = `if [ "$1" != --help ]; then
  (while kill -0 $PPID && kill -0 $$; do sleep 1; done; kill $$) < /dev/null > /dev/null 2>&1 &
fi`;

/** On Windows, envtest kills only cmd.exe, so the server must watch its parent. */
const exitWithParent = `const parent = process.ppid;
setInterval(() => {
  try {
    process.kill(parent, 0);
  } catch {
    process.exit(0);
  }
}, 200).unref();
`;

/** Returns the lines of a batch file that start the API server, with the controllers in %controllers%. */
function windowsServerLines(program: string, kubernetesVersion: KubernetesVersion | undefined): readonly string[] {
  if (kubernetesVersion === undefined) {
    return [`${program} envtest-assets check-and-serve ${defaultKubernetesVersion} "%controllers%" %*`];
  }
  const args = [...emulatedVersionFlags(kubernetesVersion), '%*'].join(' ');
  return [
    'if not defined controllers goto alone',
    `${program} envtest-assets serve "%controllers%" ${args}`,
    'exit /b',
    ':alone',
    `${program} kube-apiserver ${args}`,
  ];
}

function windowsScripts({ node, start, controllers, kubernetesVersion }: AssetParts): Readonly<Record<string, string>> {
  const program = `${batchQuote(node)} --require "%~dp0end-with-parent.cjs" ${batchQuote(start)}`;
  // The code page makes cmd.exe read paths as UTF-8.
  const script = (...lines: readonly string[]): string => ['@echo off', 'chcp 65001 > nul', ...lines, ''].join('\r\n');
  return {
    'end-with-parent.cjs': exitWithParent,
    'etcd.cmd': script(`${program} etcd %*`),
    'kube-apiserver.cmd': script(
      `set "controllers=${controllers}"`,
      `if defined ${controllersVariable} set "controllers=%${controllersVariable}%"`,
      'if "%~1"=="--help" set controllers=',
      ...windowsServerLines(program, kubernetesVersion),
    ),
    'kubectl.cmd': script(`${program} kubectl %*`),
  };
}

/** Returns the lines that set $version. Only a test that passes gates or APIs pays for another process. */
function versionLines({ node, start, kubernetesVersion }: AssetParts): readonly string[] {
  if (kubernetesVersion !== undefined) return [`version=${kubernetesVersion}`];
  const check = `${shellQuote(node)} ${shellQuote(start)} envtest-assets check-flags "$version" "$@"`;
  return [
    `version=${defaultKubernetesVersion}`,
    `case "$*" in *--feature-gates* | *--runtime-config*) ${check} || exit ;; esac`,
  ];
}

/** Returns the three binaries that envtest expects in $KUBEBUILDER_ASSETS, by file name. */
export function assetScripts(parts: AssetParts, platform = process.platform): Readonly<Record<string, string>> {
  if (platform === 'win32') return windowsScripts(parts);
  const { node, start, controllers, setupLines = [] } = parts;
  const args = '--emulated-version="$version" "$@"';
  const program = `exec ${shellQuote(node)} ${shellQuote(start)}`;
  const script = (...lines: readonly string[]): string =>
    ['#!/bin/sh', '# Written by "coxswain envtest-assets".', ...setupLines, ...lines, ''].join('\n');
  return {
    etcd: script(exitWithTest, `${program} etcd "$@"`),
    'kube-apiserver': script(
      exitWithTest,
      ...versionLines(parts),
      `controllers=\${${controllersVariable}-${shellQuote(controllers)}}`,
      `[ -z "$controllers" ] || [ "$1" = --help ] || ${program} envtest-assets serve "$controllers" ${args}`,
      `${program} kube-apiserver ${args}`,
    ),
    kubectl: script(`${program} kubectl "$@"`),
  };
}
