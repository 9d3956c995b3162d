// SPDX-License-Identifier: Apache-2.0
#include "command_line/output.hpp"

#include "command_line/stop_signals.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <nlohmann/json.hpp>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <mutex>
#include <type_traits>

namespace atomix {
namespace {

using ordered_json = nlohmann::ordered_json;

// Lines come from the main thread and from listeners.
std::mutex& output_mutex() {
  static std::mutex mutex;
  return mutex;
}

// Holds why standard output could not be written: errno, or -1 if that is unknown. It is 0 if there
// was no error, or if the reader has gone.
std::atomic<int>& output_error() {
  static std::atomic<int> error{0};
  return error;
}

void flush_output() {
  // An earlier write that did not fit into the buffer has failed. One more finds the reason.
  if (std::ferror(stdout) != 0) std::fputc('\n', stdout);
  errno = 0;
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return;
  const int error = errno == 0 ? -1 : errno;
  // A reader that needs no more, like `head`, has lost nothing.
  if (error != EPIPE && !is_reader_gone()) output_error() = error;
  std::clearerr(stdout);
}

void write_line(std::FILE* to, const std::string& line) {
  const std::lock_guard lock{output_mutex()};
  std::fwrite(line.data(), 1, line.size(), to);
  std::fputc('\n', to);
  if (to == stdout) return flush_output();
  std::fflush(to);
}

ordered_json to_json(const field::datum& value) {
  return std::visit(
      [](const auto& v) -> ordered_json {
        if constexpr (std::is_same_v<std::decay_t<decltype(v)>, std::monostate>) {
          return nullptr;
        } else {
          return v;
        }
      },
      value);
}

ordered_json to_json(const record& line) {
  ordered_json object = ordered_json::object();
  for (const field& f : line) {
    object[f.key] = to_json(f.value);
    const auto* const text = std::get_if<std::string>(&f.value);
    if (text != nullptr && !is_utf8(*text)) object[f.key + "_base64"] = absl::Base64Escape(*text);
  }
  return object;
}

// Stored bytes need not be UTF-8; invalid ones become the replacement character.
std::string dump(const ordered_json& value) {
  return value.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

}  // namespace

field::datum unless_empty(const std::string& text) {
  return text.empty() ? field::datum{} : field::datum{text};
}

std::vector<std::string> keys_of(const record& line) {
  std::vector<std::string> keys;
  keys.reserve(line.size());
  for (const field& f : line)
    keys.push_back(f.key);
  return keys;
}

std::string to_text(const field::datum& value) {
  struct text_of {
    std::string operator()(std::monostate) const { return "-"; }
    std::string operator()(bool v) const { return v ? "true" : "false"; }
    std::string operator()(std::int64_t v) const { return absl::StrCat(v); }
    std::string operator()(std::uint64_t v) const { return absl::StrCat(v); }
    std::string operator()(double v) const { return absl::StrFormat("%.1f", v); }
    std::string operator()(const std::string& v) const { return v; }
  };
  return std::visit(text_of{}, value);
}

std::string json_text(const record& line) {
  return dump(to_json(line));
}

std::string json_text(const std::vector<record>& lines) {
  ordered_json array = ordered_json::array();
  for (const record& line : lines)
    array.push_back(to_json(line));
  return dump(array);
}

void print_record(output_format format, const record& line) {
  if (format == output_format::json) return write_line(stdout, json_text(line));
  std::string text;
  for (const field& f : line)
    absl::StrAppend(&text, &f == &line.front() ? "" : "  ", to_text(f.value));
  const bool is_exact = line.size() == 1 || format == output_format::lines;
  write_line(stdout, is_exact ? text : visible(text));
}

void print_table(
    output_format format, const std::vector<std::string>& keys, const std::vector<record>& lines) {
  if (format == output_format::json) return write_line(stdout, json_text(lines));
  if (format == output_format::lines) {
    const auto append = [](std::string* text, const field& f) {
      text->append(to_text(f.value));
    };
    for (const record& line : lines)
      write_line(stdout, absl::StrJoin(line, "\t", append));
    return;
  }
  for (const std::string& text : table_lines(keys, lines))
    write_line(stdout, text);
}

std::vector<std::string> table_lines(
    const std::vector<std::string>& keys, const std::vector<record>& lines) {
  std::vector<std::vector<std::string>> cells(1);
  for (const std::string& key : keys)
    cells[0].push_back(absl::AsciiStrToUpper(key));
  for (const record& line : lines) {
    cells.emplace_back();
    for (const field& f : line)
      cells.back().push_back(visible(to_text(f.value)));
  }
  // A longer cell widens only its own row. Otherwise one large value would multiply the output.
  constexpr std::size_t aligned_max = 200;
  std::vector<std::size_t> widths(keys.size());
  for (const auto& row : cells) {
    for (std::size_t i = 0; i < row.size(); ++i)
      if (row[i].size() <= aligned_max) widths[i] = std::max(widths[i], row[i].size());
  }
  std::vector<std::string> table;
  for (const auto& row : cells) {
    std::string& text = table.emplace_back();
    for (std::size_t i = 0; i < row.size(); ++i) {
      text += row[i];
      if (i + 1 < row.size()) text.append(widths[i] + 2 - std::min(widths[i], row[i].size()), ' ');
    }
  }
  return table;
}

int reader_gone_fd() {
  struct stat kind{};
  const bool is_pipe = ::fstat(STDOUT_FILENO, &kind) == 0 && S_ISFIFO(kind.st_mode);
  // Only a write-only pipe tells. A read-write one also polls as readable for data, and always has
  // a reader: this process.
  const bool only_writes = (::fcntl(STDOUT_FILENO, F_GETFL) & O_ACCMODE) == O_WRONLY;
  return is_pipe && only_writes ? STDOUT_FILENO : -1;
}

bool is_reader_gone() {
  const int fd = reader_gone_fd();
  return fd >= 0 && is_readable(fd);
}

bool has_output_failed() {
  const std::lock_guard lock{output_mutex()};
  flush_output();
  return output_error() != 0;
}

int check_output(int code, int failed) {
  if (!has_output_failed()) return code;
  // The error is printed once, however often this is called.
  const int error = output_error().exchange(0);
  const std::string reason = error > 0 ? absl::StrCat(": ", std::strerror(error)) : "";
  say(absl::StrCat("Standard output cannot be written", reason, "."));
  return failed;
}

int fail(const std::string& sentence) {
  say(sentence);
  return exit_failed;
}

int refuse_usage(const std::string& sentence) {
  say(sentence);
  return exit_usage;
}

void say(const std::string& sentence) {
  write_line(stderr, absl::StrCat("atomix: ", visible(sentence)));
}

void say_lines(const std::string& text) {
  const auto append = [](std::string* out, absl::string_view line) {
    out->append(visible({line.data(), line.size()}));
  };
  write_line(stderr, "atomix: " + absl::StrJoin(absl::StrSplit(text, '\n'), "\n", append));
}

}  // namespace atomix
