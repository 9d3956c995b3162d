// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/assertion_files.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::guest {

namespace {

constexpr std::string_view blanks = " \t\r\n";

file_status status_of_device(const std::string& path) {
  return {S_IFCHR | 0666, 5, number_of_path(path)};
}

// Writers give up, or panic, if a call fails that works on a regular file.
class assertion_file final : public open_file {
 public:
  assertion_file(assertion_files& all, const std::string& path, int flags)
      : open_file(flags, path), all_(all) {}

  [[nodiscard]] file_status status() const override { return status_of_device(path()); }
  [[nodiscard]] bool is_terminal() const override { return true; }
  std::optional<std::string> read(word /*size*/) override { return ""; }
  std::optional<word> write(std::string_view bytes) override { return write_at(0, bytes); }
  word write_at(word /*offset*/, std::string_view bytes) override {
    all_.write(bytes);
    return std::ssize(bytes);
  }
  word seek(word /*offset*/, int /*whence*/) override { return 0; }
  void truncate(word /*size*/) override {}
  void sync() override {}
  void change(const status_change& /*what*/) override {}

 private:
  assertion_files& all_;
};

}  // namespace

std::shared_ptr<assertion_files> assertion_files::mount(
    node_state& node, const std::shared_ptr<volume>& scratch) {
  auto files = std::make_shared<assertion_files>(node);
  node.tree.mount(path_of_assertions, files);
  node.tree.mount(directory_of_assertions, scratch);
  for (const char* name : {"sdk.jsonl", "sdk.json"})  // the second is its older name
    node.tree.mount(child_of(directory_of_assertions, name), files);
  return files;
}

bool assertion_files::message::add(char c) {
  constexpr std::size_t bytes_max = 16U << 20U;
  if (text.empty() && blanks.contains(c)) return false;
  if (c == '\n') return true;
  text += c;
  if (text.size() == bytes_max) return true;
  if (std::exchange(is_escaped, false)) return false;
  is_escaped = c == '\\';
  if (c == '"') is_in_quotes = !is_in_quotes;
  if (is_in_quotes) return false;
  if (c == '{') ++open_braces;
  return c == '}' && --open_braces == 0;
}

// A script may put one message together from the output of several programs. So bytes that cannot
// begin a message continue the latest one.
assertion_files::message assertion_files::take_message_for(std::string_view bytes) {
  const pid_t writer = node_.serving == nullptr ? 0 : node_.serving->id;
  auto found = std::ranges::find(begun_, writer, &message::writer);
  const std::size_t first = bytes.find_first_not_of(blanks);
  const bool continues = first != std::string_view::npos && bytes[first] != '{';
  if (found == begun_.end() && continues && !begun_.empty()) found = std::prev(found);
  if (found == begun_.end()) return {writer};
  message taken = std::move(*found);
  begun_.erase(found);
  taken.writer = writer;
  return taken;
}

void assertion_files::write(std::string_view bytes) {
  message next = take_message_for(bytes);
  for (const char c : bytes) {
    if (next.add(c))
      node_.setup.on_line(output::assertions, std::exchange(next, {next.writer}).text);
  }
  if (!next.text.empty()) begun_.push_back(std::move(next));
}

std::optional<file_status> assertion_files::status(const std::string& path) {
  return status_of_device(path);
}

std::shared_ptr<open_file> assertion_files::open(const std::string& path, int flags) {
  return std::make_shared<assertion_file>(*this, path, flags);
}

}  // namespace atomix::guest
