import type { ContainerStateTerminated } from '../../generated/types/core-v1.ts';
import type { Text } from './language.ts';

/** What an exit code says by the shell's convention: above 128 it is a signal. */
const codes: Readonly<Record<number, Text>> = {
  0: { en: 'it was done', ko: '정상 종료' },
  1: { en: 'the program gave up with an error', ko: '프로그램 오류로 종료' },
  2: { en: 'the program was called in a way that it does not know', ko: '잘못된 인수나 사용법' },
  126: { en: 'the command cannot be run', ko: '실행할 수 없는 명령' },
  127: { en: 'there is no such command in the image', ko: '이미지에 없는 명령' },
  128: { en: 'the command could not be started', ko: '명령을 시작할 수 없음' },
  130: { en: 'it was interrupted', ko: '인터럽트됨' },
  134: { en: 'the program aborted itself', ko: '프로그램이 스스로 중단' },
  135: { en: 'it read memory in a way that the machine refuses', ko: '버스 오류' },
  137: { en: 'it was killed', ko: '강제 종료됨' },
  139: { en: 'it read memory that is not its own', ko: '잘못된 메모리 접근' },
  143: { en: 'it was asked to stop', ko: '종료 요청을 받음' },
};

/** Why a container ended. The runtime's own reason comes before the exit code, which many programs choose freely. */
export function exitReason({ exitCode, reason }: ContainerStateTerminated): Text {
  if (reason === 'OOMKilled') return { en: 'it wanted more memory than it may have', ko: '허용된 메모리를 초과' };
  if (reason === 'StartError' || reason === 'ContainerCannotRun') return codes[128] as Text;
  return codes[exitCode] ?? { en: 'the program chose this number itself', ko: '프로그램이 정한 코드' };
}
