/** One line of /proc/PID/mountinfo. */
export interface MountPoint {
  readonly path: string;
  /** The file system, as MAJOR:MINOR. */
  readonly device: string;
  /** The directory of that file system that is mounted. */
  readonly root: string;
  /** The flags of the mount itself, such as `nosuid`. */
  readonly options: readonly string[];
  readonly isShared: boolean;
  /** Whether it is unmounted together with the mount that it was copied from. */
  readonly isSlave: boolean;
  readonly type: string;
  readonly fileSystemOptions: readonly string[];
}

/** The kernel writes a space as \040. */
function unescape(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(parseInt(digits, 8)));
}

function parseLine(line: string): MountPoint {
  const [ofMount = '', ofFileSystem = ''] = line.split(' - ');
  const [, , device = '', root = '', path = '', options = '', ...tags] = ofMount.split(' ');
  const [type = '', , fileSystemOptions = ''] = ofFileSystem.split(' ');
  return {
    path: unescape(path),
    device,
    root: unescape(root),
    options: options.split(','),
    isShared: tags.some((tag) => tag.startsWith('shared:')),
    isSlave: tags.some((tag) => tag.startsWith('master:')),
    type,
    fileSystemOptions: fileSystemOptions.split(','),
  };
}

export function parseMountinfo(text: string): readonly MountPoint[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map(parseLine);
}
