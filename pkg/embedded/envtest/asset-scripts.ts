import { shellQuote } from '../../base/persistent-shell.ts';

/** What the scripts call, and what they do without an order from the environment. */
export interface AssetParts {
  readonly node: string;
  /** The file that starts a program by its name. */
  readonly start: string;
  /** As kube-controller-manager's --controllers has them; '': none. */
  readonly controllers: string;
}

/** Names the controllers that run beside the API server, whatever the folder was made for. */
export const controllersVariable = 'COXSWAIN_ENVTEST_CONTROLLERS';

/**
 * The test library ends its servers when a test ends, but not when the test is killed, interrupted or out of time. Then
 * this loop does. "exec" keeps the process number, so that $$ is the server.
 */
const endWithTest = `if [ "$1" != --help ]; then
  (while kill -0 $PPID && kill -0 $$; do sleep 1; done; kill $$) < /dev/null > /dev/null 2>&1 &
fi`;

/** On Windows the library ends cmd.exe, which leaves its child running. */
const endWithParent = `const parent = process.ppid;
setInterval(() => {
  try {
    process.kill(parent, 0);
  } catch {
    process.exit(0);
  }
}, 200).unref();
`;

function windowsScripts({ node, start, controllers }: AssetParts): Readonly<Record<string, string>> {
  const quoted = (file: string): string => `"${file.replaceAll('%', '%%')}"`;
  const program = `${quoted(node)} --require "%~dp0end-with-parent.cjs" ${quoted(start)}`;
  // The code page makes cmd.exe read paths as UTF-8.
  const script = (...lines: readonly string[]): string => ['@echo off', 'chcp 65001 > nul', ...lines, ''].join('\r\n');
  return {
    'end-with-parent.cjs': endWithParent,
    'etcd.cmd': script(`${program} etcd %*`),
    'kube-apiserver.cmd': script(
      `set "controllers=${controllers}"`,
      `if defined ${controllersVariable} set "controllers=%${controllersVariable}%"`,
      'if "%~1"=="--help" set controllers=',
      'if not defined controllers goto alone',
      `${program} envtest-assets serve "%controllers%" %*`,
      'exit /b',
      ':alone',
      `${program} kube-apiserver %*`,
    ),
    'kubectl.cmd': script(`${program} kubectl %*`),
  };
}

/** By their names: the three programs that the library looks for in $KUBEBUILDER_ASSETS. */
export function assetScripts(parts: AssetParts, platform = process.platform): Readonly<Record<string, string>> {
  if (platform === 'win32') return windowsScripts(parts);
  const { node, start, controllers } = parts;
  const program = `exec ${shellQuote(node)} ${shellQuote(start)}`;
  const script = (...lines: readonly string[]): string =>
    ['#!/bin/sh', '# Written by "coxswain envtest-assets".', ...lines, ''].join('\n');
  return {
    etcd: script(endWithTest, `${program} etcd "$@"`),
    'kube-apiserver': script(
      endWithTest,
      `controllers=\${${controllersVariable}-${shellQuote(controllers)}}`,
      `[ -z "$controllers" ] || [ "$1" = --help ] || ${program} envtest-assets serve "$controllers" "$@"`,
      `${program} kube-apiserver "$@"`,
    ),
    kubectl: script(`${program} kubectl "$@"`),
  };
}
