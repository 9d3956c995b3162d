// SPDX-License-Identifier: Apache-2.0
/// \file Pseudoterminals. They echo, translate line breaks, and pass on whole lines and the end of
/// input. They neither edit lines nor send signals.
#pragma once

#include "sim/guest/files/open_file.hpp"
#include "sim/guest/files/terminal_modes.hpp"

#include <sys/ioctl.h>

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

/// What the two sides of a pseudoterminal share.
struct terminal {
  unsigned number = 0;
  terminal_modes modes = {};
  winsize window = {};
  std::string output = {};             ///< for the master
  std::deque<std::string> input = {};  ///< for the slave; an empty line is the end of input
  std::string typed = {};              ///< the line that has not ended yet
  bool has_master = true;
  std::optional<int> slaves = {};  ///< absent until the first one is opened
  std::uint64_t edges = 0;
};

/// The open terminals of a node, by their numbers.
using terminal_table = std::map<unsigned, std::weak_ptr<terminal>>;

class terminal_end final : public open_file {
 public:
  [[nodiscard]] static std::shared_ptr<open_file> open_master(terminal_table& all, int flags);
  [[nodiscard]] static std::string path_of_slave(unsigned number);

  terminal_end(std::shared_ptr<terminal> of, bool is_master, int flags);
  ~terminal_end() override;

  [[nodiscard]] const std::shared_ptr<terminal>& shared() const { return shared_; }
  [[nodiscard]] bool is_master() const { return is_master_; }

  [[nodiscard]] file_status status() const override;
  [[nodiscard]] bool is_terminal() const override { return true; }
  [[nodiscard]] int events() const override;
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return shared_->edges; }
  [[nodiscard]] word bytes_to_read() const override;
  std::optional<std::string> read(word size) override;
  std::optional<word> write(std::string_view bytes) override;

 private:
  [[nodiscard]] bool is_hung_up() const;
  [[nodiscard]] bool has_room() const;
  void show(char c);
  void type(char c);

  std::shared_ptr<terminal> shared_;
  bool is_master_;
};

}  // namespace atomix::guest
