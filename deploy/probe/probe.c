// Makes the system calls that it reads from standard input, and writes their results to standard output. Node.js cannot
// make them itself, and a host may have no unshare, mount, ip or nft. pkg/cluster/host/probe chooses the calls.
// build.sh compiles this file.

static struct {
  // Replaced by the call's result, which is a negative errno after a failure.
  long number;
  // Each bit marks an argument that is an offset in `data`.
  long pointers;
  long arguments[6];
  char data[960];
} call;

#ifdef __x86_64__
enum { READ = 0, WRITE = 1, EXIT = 60 };
static long invoke(long number, const long *a) {
  register long r10 __asm__("r10") = a[3], r8 __asm__("r8") = a[4], r9 __asm__("r9") = a[5];
  __asm__ volatile("syscall" : "+a"(number) : "D"(a[0]), "S"(a[1]), "d"(a[2]), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return number;
}
#else
enum { READ = 63, WRITE = 64, EXIT = 93 };
static long invoke(long number, const long *a) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a[0], x1 __asm__("x1") = a[1], x2 __asm__("x2") = a[2],
                x3 __asm__("x3") = a[3], x4 __asm__("x4") = a[4], x5 __asm__("x5") = a[5];
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  return x0;
}
#endif

// Reads or writes a whole call, and exits at the end of the input.
static void transfer(long direction, long descriptor) {
  for (long done = 0, count; done < sizeof call; done += count) {
    count = invoke(direction, (long[6]){descriptor, (long)&call + done, sizeof call - done});
    if (count <= 0) invoke(EXIT, (long[6]){0});
  }
}

void _start(void) {
  for (;;) {
    transfer(READ, 0);
    for (int index = 0; index < 6; index++)
      if (call.pointers >> index & 1) call.arguments[index] += (long)call.data;
    call.number = invoke(call.number, call.arguments);
    transfer(WRITE, 1);
  }
}
