import { similarName } from '../model/similar-name.ts';
import { patchTemplateCommand } from '../rules/commands.ts';
import { commandLine, containerPatch } from '../rules/containers.ts';
import { codeList } from '../rules/problem.ts';
import type { Symptom } from './symptoms.ts';
import { officialImage } from './listeners.ts';
import { commandOf, type Cause, type Failure } from './failure.ts';
import {
  filesOf,
  isWithin,
  mountAt,
  mountedFiles,
  mountsOf,
  pathInVolume,
  referenceName,
  sourcesOf,
  volumeName,
  type Mount,
} from './mounts.ts';

const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

const namesMax = 8;

const nameList = (names: readonly string[]): string =>
  names.length === 0 ? 'no files' : codeList(names.slice(0, namesMax)) + (names.length > namesMax ? ' and more' : '');

/** The kubelet mounts an empty directory if `subPath` names no file of the volume. */
export function unmatchedSubPath({ mount, volume, root }: Mount, failure: Failure): Cause | undefined {
  const { subPath, name, mountPath } = mount;
  const { workload, view, context } = failure;
  const names = subPath ? filesOf(volume, workload.namespace, context.related)?.map(({ path }) => path) : undefined;
  if (!subPath || names === undefined || names.some((path) => isWithin(path, subPath))) return undefined;
  const meant = similarName(subPath, names) ?? (names.length === 1 ? names[0] : undefined);
  return {
    details: `\`subPath: ${subPath}\` is not a key of ${volumeName(volume)}, so an empty directory is mounted at \`${root}\`. The volume has ${nameList(names)}.`,
    suggestion:
      meant &&
      patchTemplateCommand(workload, containerPatch(view, { volumeMounts: [{ name, mountPath, subPath: meant }] })),
  };
}

/** Explains a directory where the container expects a file, or the reverse. */
export function wrongFileType(path: string, failure: Failure): Cause | undefined {
  const at = mountAt(failure.view, path);
  if (at === undefined) return undefined;
  const { mount, volume, root } = at;
  const unmatched = unmatchedSubPath(at, failure);
  if (unmatched !== undefined) return unmatched;
  if (volume.hostPath !== undefined && root === path)
    return {
      details: `\`${path}\` is the hostPath \`${volume.hostPath.path}\`, which has another type on the node. A missing hostPath is created as a directory.`,
    };
  if (root !== path && !mount.subPath) return undefined;
  if (!mount.subPath)
    return {
      details: `The mount of ${volumeName(volume)} at \`${path}\` is a directory. To mount one file, set \`subPath\` to its name.`,
    };
  if (sourcesOf(volume).length === 0)
    return root === path
      ? {
          details: `\`subPath: ${mount.subPath}\` did not exist on ${volumeName(volume)}, so the kubelet created it as a directory.`,
        }
      : undefined;
  // Without the keys, it is unknown whether the subPath is a file.
  if (filesOf(volume, failure.workload.namespace, failure.context.related) === undefined) return undefined;
  return {
    details: `\`subPath\` mounts a single file at \`${root}\`. The \`mountPath\` must include the file's name.`,
  };
}

/** Finds the file in another place: at another path, or in a volume that this container does not mount. */
export function misplacedFile(path: string, { view, context, workload }: Failure): Cause | undefined {
  const name = baseName(path);
  const file = mountedFiles(view, context.related).find((one) => baseName(one.path) === name && one.location !== path);
  if (file !== undefined)
    return {
      details: `It looks for \`${path}\`, but ${referenceName(file.source)} provides that file at \`${file.location}\`. Correct the path or the \`mountPath\`.`,
    };
  const { volumes = [], containers = [], initContainers = [] } = view.pod.pod.spec ?? {};
  const own = mountsOf(view);
  const unmounted = volumes.find(
    (volume) =>
      !own.some((one) => one.volume === volume) &&
      filesOf(volume, workload.namespace, context.related)?.some((one) => baseName(one.path) === name),
  );
  if (unmounted !== undefined)
    return {
      details: `\`${name}\` is in ${volumeName(unmounted)}, which this container does not mount. Add it to \`volumeMounts\`.`,
    };
  const here = mountAt(view, path);
  for (const spec of [...initContainers, ...containers].filter((one) => one !== view.spec)) {
    const written = commandLine(spec)
      .split(/[\s;'"<>]+/)
      .find((word) => word.startsWith('/') && baseName(word) === name);
    const there = mountAt({ spec, pod: view.pod }, written ?? path);
    const other = `Container \`${spec.name}\``;
    if (there === undefined) {
      if (written !== undefined && (initContainers.includes(spec) || here !== undefined))
        return {
          details: `${other} uses \`${written}\` outside any volume, so this container cannot see the file. Mount one volume in both.`,
        };
      continue;
    }
    const mine = own.find(({ volume }) => volume === there.volume);
    const uses = `${other} has \`${written ?? path}\` on ${volumeName(there.volume)}`;
    if (mine === undefined && (written !== undefined || here === undefined))
      return { details: `${uses}, which this container does not mount.` };
    if (mine && written && (here !== mine || pathInVolume(mine, path) !== pathInVolume(there, written)))
      return { details: `${uses}, which this container mounts at \`${mine.root}\`. The file is not at \`${path}\`.` };
  }
  return undefined;
}

export function missingKey(path: string, at: Mount, failure: Failure): Cause | undefined {
  const { namespace } = failure.workload;
  const { related } = failure.context;
  const names = filesOf(at.volume, namespace, related)?.map((file) => file.path);
  const wanted = pathInVolume(at, path);
  if (names === undefined || wanted === '' || names.some((name) => isWithin(name, wanted))) return undefined;
  if (wanted.includes('*'))
    return { details: `No key of ${volumeName(at.volume)} matches \`${wanted}\`. It has ${nameList(names)}.` };
  for (const source of sourcesOf(at.volume)) {
    const data = related.data(namespace, source);
    if (data === 'missing')
      return {
        details: `${referenceName(source)} does not exist. It is \`optional\`, so the pod starts without \`${path}\`.`,
        mayBeIntended: true,
      };
    if (data?.entries.has(wanted))
      return {
        details: `${referenceName(source)} has the key \`${wanted}\`, but the \`items\` of volume \`${at.volume.name}\` omit or rename it.`,
      };
  }
  const has = `The mount of ${volumeName(at.volume)} at \`${at.root}\` has ${nameList(names)}, but no \`${wanted}\`.`;
  if (similarName(wanted, names) !== undefined) return { details: `${has} Correct the key or the path.` };
  return {
    details: `${has} A mount hides the image's files in its directory. Add the key, or mount single files with \`subPath\`.`,
    mayBeIntended: true,
  };
}

function unprovidedFile(path: string, failure: Failure): Cause {
  const { view } = failure;
  const absent = `\`${path}\` is not in image \`${view.spec.image}\`, and no volume is mounted there.`;
  const unused = view.pod.pod.spec?.volumes?.find(
    ({ name }) =>
      ![...(view.pod.pod.spec?.containers ?? []), ...(view.pod.pod.spec?.initContainers ?? [])].some((one) =>
        one.volumeMounts?.some((mount) => mount.name === name),
      ),
  );
  if (unused !== undefined) return { details: `${absent} No container mounts ${volumeName(unused)}.` };
  // The kernel reports the same error for an executable whose interpreter or C library is missing.
  const [program, option, script = ''] = commandOf(failure);
  const runs = [program, /sh$|^(python|node|ruby|php)/.test(program ?? '') ? option : '', script.split(/[\s;]/)[0]];
  if (failure.handler && !runs.includes(path) && commandOf(failure).join(' ').includes(path))
    return {
      details: `The \`${failure.handler.field}\` needs \`${path}\`, which the container has not created.`,
      isGuess: commandLine(view.spec).includes(path) || commandLine(view.spec) === '',
    };
  const { workingDir } = view.spec;
  if (workingDir && runs.some((one) => `${workingDir}/${one?.replace(/^\.\//, '')}` === path))
    return { details: `${absent} The command looks for it there because of \`workingDir: ${workingDir}\`.` };
  if (!runs.includes(path)) return { details: absent, isGuess: true };
  const { image = '' } = view.spec;
  const remark = /:(?!latest$)[^/]+$/.test(image) ? '' : ' The image has no fixed tag, so it may have changed.';
  return { details: `Image \`${image}\` lacks \`${path}\`, or the interpreter that it needs.${remark}` };
}

/** Explains why a path does not exist. */
export function missingFile(path: string, failure: Failure): Cause | undefined {
  const at = mountAt(failure.view, path);
  const found = (at && unmatchedSubPath(at, failure)) ?? misplacedFile(path, failure);
  if (found !== undefined) return found;
  if (at === undefined && /^\/dev\/(net\/tun|fuse|kvm|dri|tty\w+)/.test(path))
    return {
      details: `A container does not get the node's device \`${path}\`. Use a device plugin, or a hostPath with \`privileged\`.`,
    };
  if (at === undefined) return unprovidedFile(path, failure);
  const items = at.volume.downwardAPI?.items?.map((item) => item.path);
  if (items !== undefined)
    return { details: `The \`items\` of ${volumeName(at.volume)} provide only ${nameList(items)}, not \`${path}\`.` };
  if (at.volume.hostPath !== undefined)
    return {
      details: `\`${path}\` is not under the hostPath \`${at.volume.hostPath.path}\` of node \`${failure.view.pod.nodeName}\`, which hides the image's files at \`${at.root}\`. A hostPath is on the node, which may not be your computer.`,
      mayBeIntended: true,
    };
  if (sourcesOf(at.volume).length > 0) return missingKey(path, at, failure);
  if (failure.view.spec.command?.length && /postgres|mysql|mariadb/.test(failure.view.spec.command[0] ?? ''))
    return {
      details: `\`${path}\` does not exist, because \`command\` replaces the image's entrypoint, which initializes the data directory. Use \`args\`.`,
    };
  const { containers = [], initContainers = [] } = failure.view.pod.pod.spec ?? {};
  const isShared = [...containers, ...initContainers].some(
    (one) => one !== failure.view.spec && one.volumeMounts?.some(({ name }) => name === at.volume.name),
  );
  return {
    details: `\`${path}\` is not on ${volumeName(at.volume)}, which ${at.volume.emptyDir ? 'starts empty and ' : ''}hides the image's files at \`${at.root}\`.`,
    isGuess: isShared,
    mayBeIntended: true,
  };
}

const programDirectory = /^\/(app|code|src|srv|workspace|(usr\/src|opt|srv|home\/\w+)\/app|var\/www(\/html)?)$/;
const missingCode =
  /find module|No module named|access jarfile|open input file|locate Gemfile|application .* does not exist|load main class|(stat|open file|exec) ['"]?\.\/|Missing script/i;

/** Explains missing code with a mount that covers the directory in which images keep it. */
export function hiddenProgram({ line }: Symptom, { view, context, workload }: Failure): Cause | undefined {
  const { spec, pod } = view;
  const covers = (root: string): boolean =>
    line.includes('shared librar')
      ? /^(\/usr(\/local)?)?\/lib(64)?$/.test(root)
      : missingCode.test(line) && (root === spec.workingDir || programDirectory.test(root));
  const at = mountsOf(view).find(({ root }) => covers(root));
  // The volume is meant to provide the code.
  if (
    at === undefined ||
    /^(node|python|ruby|php)$/.test(officialImage(spec) ?? '') ||
    filesOf(at.volume, workload.namespace, context.related)?.some(({ path }) => /\.(py|[cm]?js|rb|php)$/.test(path))
  )
    return undefined;
  return {
    details: `The mount of ${volumeName(at.volume)} at \`${at.root}\` hides the image's files there. Mount it in a subdirectory, or mount single files with \`subPath\`.`,
    isGuess:
      pod.pod.spec?.initContainers?.some(
        (one) => one !== spec && one.volumeMounts?.some(({ name }) => name === at.volume.name),
      ) === true,
  };
}
