// pause for arm64: exits on SIGINT and SIGTERM, and reaps orphaned processes. Build with as and ld -static -s.
.global _start
_start:
    sub sp, sp, #32             // struct sigaction: handler, flags, restorer, mask
    stp xzr, xzr, [sp]
    stp xzr, xzr, [sp, #16]
    adr x9, end
    mov x10, #2                 // SIGINT
    bl on_signal
    mov x10, #15                // SIGTERM
    bl on_signal
    adr x9, collect
    mov x10, #17                // SIGCHLD
    bl on_signal
wait:
    mov x0, #0
    mov x1, #0
    mov x2, #0
    mov x3, #0
    mov x8, #73                 // ppoll without files or time
    svc #0
    b wait
on_signal:
    str x9, [sp]
    mov x0, x10
    mov x1, sp
    mov x2, #0
    mov x3, #8
    mov x8, #134                // rt_sigaction
    svc #0
    ret
end:
    mov x0, #0
    mov x8, #93                 // exit
    svc #0
collect:
    mov x0, #-1
    mov x1, #0
    mov x2, #1                  // WNOHANG
    mov x3, #0
    mov x8, #260                // wait4
    svc #0
    cmp x0, #0
    b.gt collect
    ret
