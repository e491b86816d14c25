import type { ContainerStateTerminated } from '../../../generated/types/core-v1.ts';
import type { Text } from './language.ts';

/** The conventional meanings of exit codes. Codes above 128 mean that a signal ended the process. */
const codes: Readonly<Record<number, Text>> = {
  0: { en: 'completed successfully', ko: '정상 종료' },
  1: { en: 'application error', ko: '애플리케이션 오류' },
  2: { en: 'application error, often invalid usage', ko: '애플리케이션 오류, 흔히 잘못된 사용법' },
  126: { en: 'command is not executable', ko: '실행할 수 없는 명령' },
  127: { en: 'command not found in the image', ko: '이미지에 없는 명령' },
  128: { en: 'command could not be started', ko: '명령을 시작할 수 없음' },
  130: { en: 'interrupted by SIGINT', ko: 'SIGINT로 중단' },
  134: { en: 'aborted by SIGABRT', ko: 'SIGABRT로 중단' },
  135: { en: 'bus error', ko: '버스 오류' },
  137: { en: 'killed by SIGKILL', ko: 'SIGKILL로 강제 종료' },
  139: { en: 'segmentation fault', ko: '세그멘테이션 오류' },
  143: { en: 'terminated by SIGTERM', ko: 'SIGTERM으로 종료' },
};

/**
 * Explains why a container terminated. The runtime's reason takes precedence, because applications can exit with any
 * code.
 */
export function exitReason({ exitCode, reason }: ContainerStateTerminated): Text {
  if (reason === 'OOMKilled') return { en: 'OOMKilled, out of memory', ko: 'OOMKilled, 메모리 부족' };
  if (reason === 'StartError' || reason === 'ContainerCannotRun') return codes[128] as Text;
  return codes[exitCode] ?? { en: 'application-specific exit code', ko: '애플리케이션이 정한 종료 코드' };
}
