/** What `startCluster()` and its result print. */
import { advice, type Advice, formatAdvice } from '../../base/advice.ts';
import type { ClusterHost } from '../../cluster/drivers/backend.ts';
import { Progress } from '../../cluster/model/contracts/progress.ts';
import { libraryStyle } from './advice-style.ts';

/** Passes all output to `onProgress`. Each line that starts with "Warning: " is also a warning of the process. */
export function libraryOutput(
  stateDirectory: string,
  onProgress: (text: string) => void,
): Pick<ClusterHost, 'progress' | 'print'> {
  const write = (output: Advice): void => {
    const text = formatAdvice(output, libraryStyle(stateDirectory));
    onProgress(text);
    for (const [, warning = ''] of text.matchAll(/^Warning: (.+)/gm)) {
      process.emitWarning(warning, 'CoxswainWarning');
    }
  };
  return { progress: new Progress(write), print: (line) => write(advice`${line}\n`) };
}
