// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/terminal.hpp"

#include "sim/guest/files/volume.hpp"

#include <utility>

namespace atomix::guest {

std::shared_ptr<open_file> terminal_end::open_master(terminal_table& all, int flags) {
  unsigned number = 2;  // the standard output and errors have the first two
  while (!all[number].expired())
    ++number;
  const auto made = std::make_shared<terminal>(terminal{number});
  all[number] = made;
  return std::make_shared<terminal_end>(made, true, flags);
}

std::string terminal_end::path_of_slave(unsigned number) {
  return "/dev/pts/" + std::to_string(number);
}

terminal_end::terminal_end(std::shared_ptr<terminal> of, bool is_master, int flags)
    : open_file(flags, is_master ? "/dev/ptmx" : path_of_slave(of->number)),
      shared_(std::move(of)),
      is_master_(is_master) {
  if (!is_master_) shared_->slaves = shared_->slaves.value_or(0) + 1;
}

terminal_end::~terminal_end() {
  if (is_master_) {
    shared_->has_master = false;
  } else {
    shared_->slaves = shared_->slaves.value_or(1) - 1;
  }
  ++shared_->edges;
}

file_status terminal_end::status() const {
  return {S_IFCHR | 0666, 5, number_of_path(path())};
}

bool terminal_end::is_hung_up() const {
  return is_master_ ? shared_->slaves == 0 : !shared_->has_master;
}

bool terminal_end::has_room() const {
  constexpr std::size_t capacity = 4096;  // bytes of output, or lines of input
  return (is_master_ ? shared_->input.size() : shared_->output.size()) < capacity;
}

int terminal_end::events() const {
  const bool is_readable = is_master_ ? !shared_->output.empty() : !shared_->input.empty();
  const int of_hangup = is_master_ ? POLLHUP : POLLHUP | POLLIN | POLLERR;
  return (is_readable ? POLLIN : 0) | (has_room() ? POLLOUT : 0) | (is_hung_up() ? of_hangup : 0);
}

word terminal_end::bytes_to_read() const {
  if (is_master_) return std::ssize(shared_->output);
  word count = 0;
  for (const std::string& line : shared_->input)
    count += std::ssize(line);
  return count;
}

std::optional<std::string> terminal_end::read(word size) {
  if (is_master_ ? shared_->output.empty() : shared_->input.empty()) {
    require(!is_master_ || !is_hung_up(), EIO);
    const terminal_modes& modes = shared_->modes;
    const bool never_waits =
        !is_master_ && (modes.local & ICANON) == 0 && modes.characters[VMIN] == 0;
    return is_hung_up() || never_waits ? std::optional{std::string{}} : std::nullopt;
  }
  std::string& source = is_master_ ? shared_->output : shared_->input.front();
  std::string bytes = source.substr(0, to_size(size));
  source.erase(0, bytes.size());
  if (!is_master_ && source.empty()) shared_->input.pop_front();
  ++shared_->edges;
  return bytes;
}

std::optional<word> terminal_end::write(std::string_view bytes) {
  require(is_master_ || !is_hung_up(), EIO);
  if (!has_room()) return std::nullopt;
  for (const char c : bytes)
    is_master_ ? type(c) : show(c);
  ++shared_->edges;
  return std::ssize(bytes);
}

void terminal_end::show(char c) {
  constexpr tcflag_t adds_returns = OPOST | ONLCR;
  if (c == '\n' && (shared_->modes.output & adds_returns) == adds_returns) shared_->output += '\r';
  shared_->output += c;
}

void terminal_end::type(char c) {
  terminal& own = *shared_;
  const bool has_lines = (own.modes.local & ICANON) != 0;
  if (c == '\r' && (own.modes.input & ICRNL) != 0) c = '\n';
  if (has_lines && static_cast<cc_t>(c) == own.modes.characters[VEOF])
    return own.input.push_back(std::exchange(own.typed, {}));
  if ((own.modes.local & ECHO) != 0) show(c);
  own.typed += c;
  if (has_lines && c != '\n') return;
  if (has_lines || own.input.empty()) own.input.emplace_back();
  own.input.back() += std::exchange(own.typed, {});
}

}  // namespace atomix::guest
