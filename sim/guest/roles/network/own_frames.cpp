// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/network/own_frames.hpp"

#include "sim/guest/base/pattern.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace atomix::guest {

namespace {

/// In the order of preference.
enum class code_origin : std::uint8_t { own, package, runtime };

struct stack_frame {
  std::string name;
  code_origin origin = code_origin::own;
  std::string assertion = {};  ///< see `own_assertion_in`
};
using stack_frames = std::vector<stack_frame>;  // the innermost first

std::string text_before(const std::string& text, const char* mark) {
  return text.substr(0, text.find(mark));
}

// Returns what follows the last `mark`, or all if there is none.
std::string text_after(const std::string& text, const std::string& mark) {
  const std::size_t at = text.rfind(mark);
  return at == std::string::npos ? text : text.substr(at + mark.size());
}

// `name` has no arguments.
bool is_function_that_gives_up(const std::string& name) {
  static const pattern helper = *pattern::of(
      "(panic|assert|fatal|check_?fail)[a-z_0-9]*$|abort$|(^|[.:_])(die|fail|must|bail)$\n"
      "^(google::logmessage|absl::|go.uber.org/zap|k8s.io/klog)|/"
      "(logrus|capnslog|glog|zerolog)\\.");
  return helper.is_in(absl::AsciiStrToLower(name));
}

code_origin origin_of(const std::string& name, bool is_of_runtime) {
  if (is_of_runtime) return code_origin::runtime;
  return is_function_that_gives_up(name) ? code_origin::package : code_origin::own;
}

// An endless recursion overflows the stack at any of its functions, or in one that they call.
const stack_frame* best_frame(const stack_frames& frames) {
  constexpr std::size_t deep = 90;
  constexpr int often = 10;
  std::map<std::string, int> counts;
  for (const stack_frame& each : frames)
    counts[each.name] += frames.size() >= deep && each.origin == code_origin::own ? 1 : 0;
  for (const auto& [name, count] : counts)
    if (count >= often) return &*std::ranges::find(frames, name, &stack_frame::name);
  const auto best = std::ranges::min_element(frames, {}, &stack_frame::origin);
  return best == frames.end() ? nullptr : &*best;
}

// --- Machine code

// Returns "a::b" for "int a::b<int>(char) const".
std::string bare_name(const std::string& function) {
  std::string bare;
  int depth = 0;
  for (const char c : absl::StrReplaceAll(function, {{"(anonymous namespace)::", ""}})) {
    if (c == '(' && depth == 0) break;
    depth += c == '<' ? 1 : 0;
    if (depth == 0) bare += c;
    depth -= c == '>' && depth > 0 ? 1 : 0;
  }
  return absl::StrContains(bare, "operator") ? bare : text_after(bare, " ");
}

// Compilers number the copies of a function, Rust adds a hash, and cgo wraps it.
std::string stable_name(const std::string& function) {
  static const pattern of_rust = *pattern::of("::h[0-9a-f]{16}");
  if (absl::StrContains(function, "_Cfunc_")) return "C." + text_after(function, "_Cfunc_");
  std::string name = text_before(function, " [clone ");
  for (const char* suffix : {".cold", ".part.", ".isra.", ".constprop.", ".llvm.", ".abi0"})
    name = text_before(name, suffix);
  return of_rust.is_in(name) ? name.substr(0, name.rfind("::h")) : name;
}

bool is_package_of_go(const std::string& function) {
  static const pattern standard = *pattern::of(
      "^(runtime|internal|sync|syscall|os|io|log|fmt|reflect|sort|strings|bytes|strconv|slices|maps"
      "|container|encoding|net|time|math|bufio|context|errors|crypto|database|compress|hash|path"
      "|regexp|text|unicode|vendor)[./]");
  return standard.is_in(function);
}

// A static program has the C library in its own file, so the names count too.
stack_frame machine_frame(const std::string& function, const std::string& place) {
  static const pattern runtime_file = *pattern::of(
      "^(ld-|libc[.-]|lib(m|dl|rt|pthread|gcc_s|stdc\\+\\+|c\\+\\+|c\\+\\+abi|unwind|ffi|[a-z]+san"
      "|jvm|jli|java|node)\\.so|libstd-|(lib)?python[0-9]|(sh|dash|bash|busybox|node|perl)\\+"
      "|\\[|memfd:)");
  static const pattern runtime_name = *pattern::of(
      "^(__|_IO_|_int_|_Unwind|_L?\\$LT\\$(std|core|alloc)|(std|core|alloc|panic_[a-z]+)::|rust_"
      "|operator (new|delete))\n"
      "^(_start|_?exit|_Exit|v?errx?|error|abort|raise|gsignal|kill|pthread_[a-z_]+|malloc[a-z_]*"
      "|c?free|calloc|realloc|unlink_chunk|munmap_chunk|mem(cpy|move|set|cmp|chr)"
      "|str(n?len|n?cpy|n?cmp|n?cat|r?chr|dup)|v?[fs]?n?printf|syscall|start_thread|clone3?"
      "|execute_native_thread_routine)$");
  if (function == "?") {
    const bool is_of_runtime = place.empty() || runtime_file.is_in(place);
    return {place.empty() ? "?" : absl::StrCat("? (", place, ")"), origin_of("", is_of_runtime)};
  }
  const std::string name = stable_name(function);
  const std::string bare = bare_name(name);
  // The compiler puts the code of a lambda into the template that calls it, such as `std::thread`.
  const bool has_lambda = name.find("{lambda", name.find('<')) != std::string::npos;
  if (has_lambda && !runtime_file.is_in(place)) return {name};
  return {
      name,
      origin_of(
          bare, runtime_file.is_in(place) || runtime_name.is_in(bare) || is_package_of_go(name))};
}

// Each line after the first is "FUNCTION (FILE+OFFSET)", or "?".
stack_frames frames_of_thread(const std::string& stack) {
  stack_frames frames;
  const std::vector<std::string> lines = absl::StrSplit(stack, '\n');
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::string line{absl::StripAsciiWhitespace(lines[i])};
    const std::size_t at = line.rfind(" (");
    const bool has_file = at != std::string::npos && absl::StrContains(line.substr(at), "+0");
    frames.push_back(
        has_file ? machine_frame(line.substr(0, at), line.substr(at + 2, line.size() - at - 3))
                 : machine_frame("?", ""));
  }
  return frames;
}

// "#1 0x55d0 in FUNCTION FILE:LINE", or with "(FILE+OFFSET)". Only the first stack counts.
stack_frames frames_of_sanitizer(const std::vector<std::string>& lines) {
  stack_frames frames;
  for (const std::string& each : lines) {
    std::string line = text_before(std::string{absl::StripAsciiWhitespace(each)}, " (BuildId");
    if (!line.starts_with('#') && !frames.empty()) break;
    if (!line.starts_with('#')) continue;
    line.erase(0, line.find(' ') + 1);
    if (line.starts_with("0x")) line.erase(0, line.find(' ') + 1);
    if (line.starts_with("in ")) line.erase(0, 3);
    std::string place;
    if (const std::size_t at = line.rfind(" ("); line.ends_with(')') && at != std::string::npos) {
      place = text_after(line.substr(at + 2, line.size() - at - 3), "/");
      line.erase(at);
    }
    const std::string source = text_after(line, " ");
    const bool has_source = source != line && source.find_first_of(":/<") != std::string::npos;
    if (has_source) line.erase(line.size() - source.size() - 1);
    frames.push_back(machine_frame(line.empty() || line == "<null>" ? "?" : line, place));
    if (has_source && absl::StrContains(source, "sanitizer"))
      frames.back().origin = code_origin::runtime;
  }
  return frames;
}

// --- Runtimes that print their stacks

// A line "FUNCTION(ARGUMENTS)" is followed by its file, after a tab.
stack_frames frames_of_go(const std::vector<std::string>& lines) {
  stack_frames frames;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::string& call = lines[i - 1];
    if (!lines[i].starts_with('\t') || !call.ends_with(')') || call.starts_with('\t')
        || absl::StrContains(text_before(call, "("), " "))
      continue;
    const std::string name = stable_name(call.substr(0, call.rfind('(')));
    // The frames above a panic are deferred functions, which have panicked again.
    if (name == "panic") frames.clear();
    frames.push_back({name, origin_of(name, name == "panic" || is_package_of_go(name))});
  }
  return frames;
}

// A traceback may lack the source, or have only the first line of a statement.
std::string assertion_of_python(
    const std::string& source, const std::string& line, const std::string& message) {
  std::string statement{absl::StripAsciiWhitespace(source)};
  const bool is_shown = statement.starts_with("assert ") || statement.starts_with("raise ");
  if (is_shown && !statement.ends_with('(')) return statement;
  return is_shown || message.starts_with("AssertionError") ? "line " + line : "";
}

// `  File "PATH", line NUMBER, in FUNCTION` and its source, the outermost first.
stack_frames frames_of_python(const std::vector<std::string>& lines) {
  stack_frames frames;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::vector<std::string> parts = absl::StrSplit(lines[i], '"');
    if (parts.size() != 3 || !parts[0].ends_with("  File ")) continue;
    const std::string& path = parts[1];
    const std::string function = text_after(parts[2], ", in ");
    const std::string file = text_after(path, "/");
    const bool is_package = absl::StrContains(path, "-packages/");
    const bool is_standard = absl::StrContains(path, "/lib/python") || path.starts_with("<frozen");
    const code_origin origin = is_package ? code_origin::package : origin_of(function, is_standard);
    const std::string line = text_before(text_after(parts[2], "line "), ",");
    if (function == "<module>") {
      frames.push_back({absl::StrCat(file, ":", line), origin});
      continue;
    }
    const std::string source = i + 1 < lines.size() ? lines[i + 1] : "";
    frames.push_back(
        {absl::StrCat(function, " (", file, ")"),
         origin,
         assertion_of_python(source, line, lines.back())});
  }
  std::ranges::reverse(frames);
  return frames;
}

// "at MODULE/FUNCTION(FILE:LINE)" in Java, and "at FUNCTION (PATH:LINE:COLUMN)" in Node.js.
stack_frames frames_of_java(const std::vector<std::string>& lines) {
  static const pattern standard = *pattern::of("^(javax?|jdk|sun|com\\.sun|kotlin|scala)\\.");
  stack_frames frames;
  std::ptrdiff_t of_last_cause = 0;
  bool is_suppressed = false;
  bool is_assertion = absl::StrContains(lines.front(), "java.lang.AssertionError");
  for (const std::string& each : lines) {
    const std::string line{absl::StripAsciiWhitespace(each)};
    if (line.starts_with("Suppressed: ")) is_suppressed = true;
    if (each.starts_with("Caused by: ")) {
      of_last_cause = 0;
      is_suppressed = false;
      is_assertion = each.starts_with("Caused by: java.lang.AssertionError");
    }
    if (!line.starts_with("at ") || is_suppressed) continue;
    const std::string name =
        text_after(std::string{absl::StripAsciiWhitespace(text_before(line.substr(3), "("))}, "/");
    const bool is_standard = standard.is_in(name) || absl::StrContains(line, "node:");
    const std::string source = is_assertion ? text_before(text_after(line, "("), ")") : "";
    frames.insert(frames.begin() + of_last_cause++, {name, origin_of(name, is_standard), source});
  }
  return frames;
}

stack_frames frames_of_report(const printed_report& report) {
  switch (report.kind) {
    case report_kind::go:
      return frames_of_go(report.lines);
    case report_kind::rust:
      return frames_of_thread(report.stack);
    case report_kind::python:
      return frames_of_python(report.lines);
    case report_kind::java:
      return frames_of_java(report.lines);
    case report_kind::sanitizer:
      return frames_of_sanitizer(report.lines);
  }
  return {};
}

}  // namespace

std::string own_frame_in(const std::string& stack, foreign_stack otherwise) {
  const stack_frames frames = frames_of_thread(stack);
  const stack_frame* const best = best_frame(frames);
  const bool fits = best != nullptr
                    && (best->origin == code_origin::own || otherwise == foreign_stack::innermost);
  return fits ? best->name : "";
}

std::string own_frame_in(const printed_report& report) {
  const stack_frames frames = frames_of_report(report);
  const stack_frame* const best = best_frame(frames);
  return best == nullptr ? "" : best->name;
}

std::string own_assertion_in(const printed_report& report) {
  const stack_frames frames = frames_of_report(report);
  const stack_frame* const best = best_frame(frames);
  return best == nullptr ? "" : best->assertion;
}

}  // namespace atomix::guest
