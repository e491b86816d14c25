const script =
  'umask 077; dir=$(dirname "$0"); new=$dir/.new.$$; mkdir -p "$dir" && cat > "$new" && chmod "$1" "$new" && mv "$new" "$0"';

/**
 * Returns a command that atomically replaces a file on a node with its input, and creates the parent directories. It
 * uses `sh` because a node of release 2.0.0 has no script for this, and because each further exec would be slow.
 */
export function writeFileCommand(file: string, mode: number): readonly string[] {
  return ['sh', '-c', script, file, mode.toString(8)];
}
