# SPDX-License-Identifier: Apache-2.0
"""Programs that die in the way that their first argument names, in the function that their second one names."""

C = r"""
#include <assert.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
static const char *way;
static char *volatile nothing;
static sigjmp_buf back;
static void leave(int signal) { _exit(1); }
static void give_up(int signal) { abort(); }
static void jump(int signal) { siglongjmp(back, 1); }
static void die(const char *why) { fprintf(stderr, "%s %d\n", why, getpid()); abort(); }
#define IS(name) (strcmp(way, name) == 0)
#define MORTAL(name) void name(void) { \
  if (IS("recursion")) name(); \
  if (IS("handler-exits")) signal(SIGSEGV, leave); \
  if (IS("handler-aborts")) signal(SIGSEGV, give_up); \
  if (IS("recovers") && (signal(SIGSEGV, jump), sigsetjmp(back, 1))) exit(3); \
  if (IS("probes")) { syscall(SYS_bpf, 0, 0, 0); sleep(1); abort(); } \
  if (IS("needs-call") && syscall(SYS_bpf, 0, 0, 0) < 0) abort(); \
  if (IS("lacks-call") && syscall(SYS_bpf, 0, 0, 0) < 0) { sleep(1); perror("bpf"); exit(1); } \
  assert(!IS("assert")); \
  if (IS("helper")) die("broken"); \
  if (IS("exit")) exit(1); \
  if (IS("message")) { printf("%d ERROR " #name " has a gap at %p\nshutting down\n", getpid(), &way); exit(1); } \
  if (IS("library")) printf("%zu", strlen(nothing)); \
  if (IS("overflow")) { char *small = malloc(4); memcpy(small, way, strlen(way)); } \
  *nothing = 1; }
MORTAL(apply) MORTAL(flush)
int main(int count, char **words) { way = words[1]; words[2][0] == 'a' ? apply() : flush(); }
"""

CPP = r"""
#include <cassert>
#include <string>
#include <thread>
#include <vector>
namespace db {
namespace {
void apply(std::vector<int> all) { all.at(3); }
void flush(std::vector<int> all) { all.at(3); }
}
}
int main(int count, char** words) {
  if (words[1] == std::string{"thread"}) std::thread{[count] { assert(count == 0); }}.join();
  words[2][0] == 'a' ? db::apply({}) : db::flush({});
}
"""

GO = r"""
package main

// #include <assert.h>
// #define MORTAL(name) __attribute__((noinline)) void name(int is_wrong) { assert(is_wrong); *(volatile int *)0 = 1; }
// MORTAL(apply) MORTAL(flush)
import "C"
import ("log"; "os"; "sync")

var way = os.Args[1]
var nothing *int

func apply() {
    switch way {
    case "nil": *nothing = 1
    case "log": log.Panicf("broken %d", os.Getpid())
    case "unlock": new(sync.Mutex).Unlock()
    case "c-assert": C.apply(0)
    case "c-address": C.apply(1)
    }
}

func flush() {
    switch way {
    case "nil": *nothing = 2
    case "log": log.Panicf("broken %d", os.Getpid())
    case "unlock": new(sync.Mutex).Unlock()
    case "c-assert": C.flush(0)
    case "c-address": C.flush(1)
    }
}

func main() {
    defer func() { if cause := recover(); cause != nil { panic(cause) } }()
    if os.Args[2] == "apply" { apply() } else { flush() }
}
"""

RUST = r"""macro_rules! mortal { ($name:ident) => { #[inline(never)] fn $name(way: &str) {
    if way == "abort" { std::process::abort() }
    if way == "library" { Vec::<u64>::new().reserve(usize::MAX) }
}}}
mortal!(apply); mortal!(flush);
fn main() {
    let words: Vec<String> = std::env::args().collect();
    if words[2] == "apply" { apply(&words[1]) } else { flush(&words[1]) }
    if words[2] == "apply" { panic!("broken {}", std::process::id()) }
    panic!("broken {}", std::process::id())
}
"""

PYTHON = r"""
import json, os, sys
def apply():
    assert sys.argv[1] != "assert", f"broken {os.getpid()}"
    json.loads("{")
def flush():
    assert sys.argv[1] != "assert", f"broken {os.getpid()}"
    json.loads("{")
if sys.argv[1] == "abort":
    print("cannot", sys.argv[2], "entry", os.getpid())
    os.abort()
globals()[sys.argv[2]]()
"""

JAVA = r"""
public class Mortal {
    static void apply() { Integer.parseInt("x" + ProcessHandle.current().pid()); }
    static void flush() { Integer.parseInt("x" + ProcessHandle.current().pid()); }
    public static void main(String[] words) {
        if (words[0].equals("assert")) throw new AssertionError();
        try {
            if (words[1].equals("apply")) apply(); else flush();
        } catch (RuntimeException cause) {
            if (words[0].equals("uncaught")) throw new IllegalStateException("cannot run", cause);
            new IllegalStateException("cannot run", cause).printStackTrace(System.out);
            System.out.println("ERROR Exiting JVM with code 1");
            System.exit(1);
        }
    }
}
"""
