import { similarName } from '../model/similar-name.ts';
import { patchTemplateCommand } from '../rules/commands.ts';
import { commandLine, containerPatch } from '../rules/containers.ts';
import { codeList } from '../rules/problem.ts';
import { commandOf, effectiveUser, firstCause, userOf, type Cause, type Failure, type Join } from './failure.ts';
import {
  defaultModeOf,
  isProjection,
  mountAt,
  mountedFiles,
  mountsOf,
  pathInVolume,
  referenceName,
  sourcesOf,
  volumeName,
  type Mount,
} from './mounts.ts';
import { hiddenProgram, missingFile, wrongFileType } from './missing-files.ts';
import { lacksCapability } from './privileges.ts';
import type { Symptom } from './symptoms.ts';
import { otherWriter } from './storage.ts';
import { environmentOf, variableName } from './variables.ts';

const octal = (mode: number): string => `0${mode.toString(8).padStart(3, '0')}`;

/** Returns the mode of a file in a ConfigMap or Secret volume, and the field that sets it. */
function modeAt(at: Mount, path: string): { readonly mode: number; readonly field: string } {
  const items = sourcesOf(at.volume).flatMap((source) => source.items ?? []);
  const mode = items.find((item) => item.path === pathInVolume(at, path))?.mode;
  return mode === undefined ? { mode: defaultModeOf(at.volume), field: 'defaultMode' } : { mode, field: 'mode' };
}

function modeCommand({ workload }: Failure, at: Mount, path: string, defaultMode: number): string | undefined {
  const type = Object.keys(at.volume).find((key) => key !== 'name') ?? '';
  if (modeAt(at, path).field !== 'defaultMode') return undefined;
  return patchTemplateCommand(workload, { volumes: [{ name: at.volume.name, [type]: { defaultMode } }] });
}

function modeText(at: Mount, path: string): string {
  const { mode, field } = modeAt(at, path);
  const decimal = /^[4-7][04-7]{2}$/.test(String(mode)) && ![0o644, 0o744, 0o755, 0o775].includes(mode);
  const remark = decimal ? ` (\`${field}: ${mode}\` is a decimal number)` : '';
  return `\`${path}\` comes from ${volumeName(at.volume)} with mode ${octal(mode)}${remark}`;
}

function deniedProjection(at: Mount, path: string, { kind, line }: Symptom, failure: Failure): Cause | undefined {
  const { mode, field } = modeAt(at, path);
  const { view } = failure;
  const isRun =
    kind === 'not-executable' ||
    /\bexec\b|\bsh: |: line \d+: /.test(line) ||
    commandOf(failure)
      .join(' ')
      .split(/[\s;]+/)[0] === path;
  if (path !== at.root || at.mount.subPath) {
    if ((mode & 0o111) === 0 && isRun && !/can't (create|open)/.test(line))
      return {
        details: `${modeText(at, path)}, which is not executable. Set \`${field}: 0755\`.`,
        command: modeCommand(failure, at, path, 0o755),
      };
  } else if (isRun) return undefined;
  const user = effectiveUser(view);
  if ((mode & 0o004) !== 0 || view.pod.pod.spec?.securityContext?.fsGroup !== undefined) return undefined;
  return {
    details: `${modeText(at, path)} and belongs to root, but the container runs as ${user ? `user ${user}` : 'another user, or switches to one'}. Set \`fsGroup\`, or a mode that lets others read it.`,
    suggestion: patchTemplateCommand(failure.workload, { securityContext: { fsGroup: user || 1000 } }),
  };
}

/** Suggests an emptyDir for the directory of a path, unless that would hide the image's own files. */
function emptyDirCommand({ workload, view }: Failure, path: string): string | undefined {
  const mountPath = /^\/(tmp|run|var\/run|var\/tmp|var\/cache\/[\w.-]+)(?=\/|$)/.exec(path)?.[0];
  if (mountPath === undefined) return undefined;
  const name = mountPath.slice(1).replace(/[^a-z0-9]+/g, '-');
  const patch = containerPatch(view, { volumeMounts: [{ name, mountPath }] });
  return patchTemplateCommand(workload, { ...patch, volumes: [{ name, emptyDir: {} }] });
}

function denied(path: string, symptom: Symptom, failure: Failure): Cause | undefined {
  const { view, workload } = failure;
  const at = mountAt(view, path);
  if (at !== undefined && isProjection(at.volume)) return deniedProjection(at, path, symptom, failure);
  if (symptom.kind === 'not-executable')
    return {
      details: `\`${path}\` ${at ? `on ${volumeName(at.volume)}` : 'in the image'} is not an executable file for the container's user. Correct its mode, or run it with an interpreter.`,
    };
  const user = effectiveUser(view);
  // Root is never denied, so the process has another user. Many servers start as root, and switch.
  const isInferred = !user && at !== undefined && symptom.kind === 'denied' && !lacksCapability(view, 'DAC_OVERRIDE');
  if (!user && !isInferred)
    return lacksCapability(view, 'DAC_OVERRIDE')
      ? {
          details: `The container drops the capability \`DAC_OVERRIDE\`, so even root cannot use \`${path}\` if another user owns it. Add the capability, or run as that user.`,
          isGuess: user === undefined,
        }
      : undefined;
  const runs = user
    ? `The container runs as user ${user}${userOf(view) === undefined ? '' : ' (`runAsUser`)'}`
    : 'The process runs as a user other than root';
  if (at === undefined && /^\/\.\w/.test(path))
    return {
      details: `${runs}, which has no home directory in the image, so it writes \`${path}\`. Set \`HOME\` to a writable directory.`,
    };
  if (at === undefined)
    return {
      details: `${runs}, which has no access to \`${path}\` in the image. Run as the user that the image expects, or mount a writable volume there.`,
      suggestion: emptyDirCommand(failure, path),
    };
  const where = `${runs}, and \`${path}\` is on ${volumeName(at.volume)}`;
  if (at.volume.hostPath !== undefined || at.volume.nfs !== undefined)
    return {
      details: `${where}, to which \`fsGroup\` does not apply. Change the owner, for example in an init container.`,
    };
  const { fsGroup, fsGroupChangePolicy } = view.pod.pod.spec?.securityContext ?? {};
  if (
    fsGroup !== undefined &&
    fsGroupChangePolicy === 'OnRootMismatch' &&
    at.volume.persistentVolumeClaim &&
    path !== at.root
  )
    return {
      details: `${where}. With \`fsGroupChangePolicy: OnRootMismatch\`, the kubelet does not correct the files of a volume whose root has the group. Use \`Always\` once.`,
    };
  const other = path === at.root ? undefined : otherWriter(at, user, failure);
  if (other !== undefined)
    return { details: `${where}, which ${other} also writes, as another user. Run both as the same user.` };
  const writer = view.pod.pod.spec?.initContainers?.find(
    (spec) =>
      spec !== view.spec &&
      userOf({ ...view, spec }) !== user &&
      spec.volumeMounts?.some(({ name }) => name === at.volume.name),
  );
  if (writer !== undefined && path !== at.root)
    return {
      details: `${where}, which init container \`${writer.name}\` writes as another user. Run both as the same user, or let it change the owner.`,
    };
  if (fsGroup !== undefined || at.volume.emptyDir !== undefined)
    return {
      details: `${where}. Another user may own the file, for example that of an init container.`,
      isGuess: true,
    };
  return {
    details: `${where}, which belongs to another user. The pod sets no \`fsGroup\`.`,
    suggestion: patchTemplateCommand(workload, { securityContext: { fsGroup: user || 1000 } }),
  };
}

function readOnly(path: string, failure: Failure): Cause | undefined {
  const at = mountAt(failure.view, path);
  if (at === undefined) {
    if (/^\/(proc\/sys|sys)\//.test(path))
      return {
        details: `\`${path}\` is read-only without \`privileged\`. For a sysctl, use \`securityContext.sysctls\`.`,
      };
    if (failure.view.spec.securityContext?.readOnlyRootFilesystem !== true) return undefined;
    const stored = mountsOf(failure.view).find(({ volume }) => volume.persistentVolumeClaim);
    const isScratch = /^\/(tmp|run|var\/(run|tmp|cache))\b/.test(path);
    return {
      details: `It has \`readOnlyRootFilesystem\`, and no volume covers \`${path}\`. ${stored === undefined || isScratch ? 'Mount an emptyDir for it.' : `Mount one there, or use ${volumeName(stored.volume)} at \`${stored.root}\`.`}`,
      suggestion: emptyDirCommand(failure, path),
    };
  }
  const where = `\`${path}\` is on ${volumeName(at.volume)}`;
  if (isProjection(at.volume))
    return { details: `${where}, which is always read-only. Copy the files to an emptyDir, or write elsewhere.` };
  if (at.mount.readOnly !== true && at.volume.persistentVolumeClaim?.readOnly !== true) return undefined;
  return { details: `${where}, which is mounted with \`readOnly: true\`.` };
}

function tooOpen(path: string, { line }: Symptom, failure: Failure): Cause | undefined {
  const at = mountAt(failure.view, path);
  if (at === undefined) return undefined;
  if (/owned by/.test(line) && isProjection(at.volume))
    return {
      details: `\`${path}\` comes from ${volumeName(at.volume)}, whose files always belong to root. Use \`fsGroup\` with the mode 0640, or copy the file in an init container.`,
    };
  if (failure.view.pod.pod.spec?.securityContext?.fsGroup !== undefined)
    return {
      details: `\`${path}\` is on ${volumeName(at.volume)}, and \`fsGroup\` adds group permissions to its files. Remove \`fsGroup\`, or correct the mode on a copy or before the application starts.`,
    };
  if (!isProjection(at.volume))
    return path === at.root
      ? {
          details: `\`${path}\` is the root of ${volumeName(at.volume)}, whose mode is not yours to set. Use a subdirectory.`,
        }
      : undefined;
  if ((modeAt(at, path).mode & 0o077) === 0) return undefined;
  return {
    details: `${modeText(at, path)}. Set \`${modeAt(at, path).field}: 0400\`.`,
    suggestion: modeCommand(failure, at, path, 0o400),
  };
}

function noSpace(path: string, { view }: Failure): Cause | undefined {
  const at = mountAt(view, path);
  if (at === undefined)
    return path.startsWith('/dev/shm')
      ? { details: '`/dev/shm` has only 64Mi. Mount an emptyDir with `medium: Memory` there.' }
      : undefined;
  const limit = at.volume.emptyDir?.sizeLimit;
  return {
    details: `\`${path}\` is on ${volumeName(at.volume)}, which is full${limit ? ` at its \`sizeLimit\` of ${limit}` : ''}.`,
  };
}

function notEmpty(path: string, { view }: Failure): Cause | undefined {
  const at = mountAt(view, path.replace(/\/lost\+found$/, ''));
  if (!at?.volume.persistentVolumeClaim || at.mount.subPath || !`${at.root}/lost+found`.startsWith(path))
    return undefined;
  return {
    details: `\`${at.root}\` is the root of ${volumeName(at.volume)}, which can contain \`lost+found\` or earlier data. Use a subdirectory, or \`subPath\`.`,
  };
}

/** Explains why a script from a ConfigMap cannot run. */
function brokenScript(path: string, { kind, line }: Symptom, { view, context }: Failure): Cause | undefined {
  const file = mountedFiles(view, context.related, 'ConfigMap').find(({ location }) => location === path);
  if (file?.text === undefined) return undefined;
  const origin = `\`${path}\` (key \`${file.key}\` of ${referenceName(file.source)})`;
  if (/^#![^\n]*\r\n/.test(file.text) || (path.endsWith('.sh') && file.text.includes('\r\n')))
    return { details: `The script ${origin} has Windows line endings. Convert them to LF.` };
  const interpreter = /^#! ?([\w./-]+)/.exec(file.text)?.[1];
  if (kind === 'exec-format' && interpreter === undefined)
    return { details: `The script ${origin} does not start with a \`#!\` line.` };
  if (kind !== 'not-found' || interpreter === undefined || !line.includes(path) || /: (line )?\d+: /.test(line))
    return undefined;
  return { details: `The script ${origin} exists, but the image lacks its interpreter \`${interpreter}\`.` };
}

function causeAt(path: string, symptom: Symptom, failure: Failure): Cause | undefined {
  const explanations: Partial<Record<Symptom['kind'], () => Cause | undefined>> = {
    denied: () => denied(path, symptom, failure),
    'not-executable': () => denied(path, symptom, failure),
    'read-only': () => readOnly(path, failure),
    unwritable: () => readOnly(path, failure) ?? (mountAt(failure.view, path) && denied(path, symptom, failure)),
    'too-open': () => tooOpen(path, symptom, failure),
    'no-space': () => noSpace(path, failure),
    'not-empty': () => notEmpty(path, failure),
    directory: () => wrongFileType(path, failure),
    'exec-format': () => brokenScript(path, symptom, failure),
    'not-found': () =>
      brokenScript(path, symptom, failure) ??
      missingFile(symptom.line.includes('directory index of') ? `${path}/index.html` : path, failure),

    invalid: () => brokenScript(path, symptom, failure),
  };
  return explanations[symptom.kind]?.();
}

/** Finds a file that the error names without a directory among the mounted ones. */
function relativeFile(name: string, { kind }: Symptom, { view, context }: Failure): Cause | undefined {
  if (kind !== 'not-found') return undefined;
  const files = mountedFiles(view, context.related);
  const base = name.slice(name.lastIndexOf('/') + 1);
  const names = files.map(({ path }) => path);
  const file = files.find(({ path }) => path === base) ?? files.find(({ path }) => path === similarName(base, names));
  return (
    file && {
      details: `It looks for \`${name}\` in its working directory, but the mounted file is ${codeList([file.location])}.`,
    }
  );
}

const isAboutFile = /is a directory|EISDIR|no space left|read-only file|exec format|no such file|database/i;

function mountedArguments({ view }: Failure): readonly string[] {
  const words = [commandLine(view.spec), ...(view.spec.env ?? []).map(({ value = '' }) => value)]
    .join(' ')
    .split(/[\s;='"<>]+/);
  return words.filter(
    (word) => word.startsWith('/') && (mountAt(view, word) !== undefined || word.startsWith('/dev/shm')),
  );
}

/** Returns the paths that an error can be about, if it names no absolute one. */
function impliedPaths({ kind, line, paths }: Symptom, failure: Failure): readonly string[] {
  const { view } = failure;
  if (/shared memory/.test(line)) return kind === 'no-space' ? ['/dev/shm'] : [];
  if (kind === 'unwritable' && /\btemp|CoreCLR/i.test(line)) return ['/tmp'];
  if (paths.some((path) => path.startsWith('/'))) return [];
  const named = paths.length === 0 && isAboutFile.test(line) ? mountedArguments(failure) : [];
  if (named.length > 0 || (paths.length > 0 && view.spec.workingDir !== undefined)) return named;
  const isWrite =
    /^(no-space|not-empty)$/.test(kind) ||
    (/^(denied|unwritable)$/.test(kind) && /file|dir|open|creat|writ|sav/i.test(line));
  const [only, ...others] = mountsOf(view).filter(
    ({ volume }) => !isProjection(volume) && (kind === 'no-space' || !volume.emptyDir),
  );
  return isWrite && only !== undefined && others.length === 0 ? [only.root] : [];
}

/** Names the variable that provides a redacted path. */
function secretPath({ view, context }: Failure): Cause | undefined {
  const [only, ...others] = environmentOf(view, context.related).variables.filter(
    ({ name, source }) => source?.kind === 'Secret' && /PATH|DIR|FILE|FOLDER/i.test(name),
  );
  const roots = mountsOf(view)
    .filter(({ root }) => !root.endsWith('/serviceaccount'))
    .map(({ root }) => root);
  return only === undefined || others.length > 0
    ? undefined
    : {
        details: `It cannot use the path in ${variableName(only)}. Compare that with its mounts: ${codeList(roots) || 'none'}.`,
      };
}

/** Joins the paths of an error with the container's mounts, their modes and its user. */
export const fileCause: Join = (symptom, failure) => {
  const { workingDir, securityContext } = failure.view.spec;
  const { kind, line, paths } = symptom;
  // A shell reports the interpreter of a script with Windows line endings, not the script.
  const scripts = /\\r|\r|\^M/.test(line) ? mountedArguments(failure) : [];
  const cause = firstCause([...impliedPaths(symptom, failure), ...scripts, ...paths], (path) => {
    if (path.startsWith('/')) return causeAt(path, symptom, failure);
    if (workingDir === undefined) return relativeFile(path, symptom, failure);
    return causeAt(`${workingDir.replace(/\/$/, '')}/${path.replace(/^\.\//, '')}`, symptom, failure);
  });
  if (cause !== undefined && !cause.isGuess) return cause;
  if (/^(read-only|denied|not-found)$/.test(kind) && /(['" ])\[redacted\]/.test(line))
    return secretPath(failure) ?? cause;
  if (kind === 'read-only' && securityContext?.readOnlyRootFilesystem && !paths.some((path) => path.startsWith('/')))
    return {
      details:
        'It has `readOnlyRootFilesystem`, and writes outside its volumes. Write to a volume, or mount one there.',
    };
  return hiddenProgram(symptom, failure) ?? cause;
};
