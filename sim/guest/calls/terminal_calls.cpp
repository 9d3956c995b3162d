// SPDX-License-Identifier: Apache-2.0
// The requests of `ioctl` for pseudoterminals, and for the output of a guest.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <absl/strings/str_format.h>

#include <array>
#include <cstddef>
#include <memory>
#include <string>

namespace atomix::guest {

namespace {

// From version 2.42 on, glibc uses these in place of TCGETS and the TCSETS family. The macros of
// the kernel's headers need a type that conflicts with those of the C library.
constexpr unsigned tcgets2 = _IOR('T', 0x2a, terminal_modes);
constexpr unsigned tcsets2 = _IOW('T', 0x2b, terminal_modes);
constexpr unsigned tcsetsw2 = _IOW('T', 0x2c, terminal_modes);
constexpr unsigned tcsetsf2 = _IOW('T', 0x2d, terminal_modes);

bool gets_modes(unsigned request) {
  return request == TCGETS || request == tcgets2;
}

bool sets_modes(unsigned request) {
  return request == TCSETS || request == TCSETSW || request == TCSETSF || request == tcsets2
         || request == tcsetsw2 || request == tcsetsf2;
}

// `code` is a speed as the control flags hold it. One code means "see the field of the speed".
speed_t speed_of(tcflag_t code, speed_t field) {
  constexpr tcflag_t other = 010000;
  constexpr std::array<speed_t, 16> slow{
      0, 50, 75, 110, 134, 150, 200, 300, 600, 1'200, 1'800, 2'400, 4'800, 9'600, 19'200, 38'400};
  constexpr std::array<speed_t, 15> fast{
      57'600,
      115'200,
      230'400,
      460'800,
      500'000,
      576'000,
      921'600,
      1'000'000,
      1'152'000,
      1'500'000,
      2'000'000,
      2'500'000,
      3'000'000,
      3'500'000,
      4'000'000};
  if (code == other) return field;
  return code < other ? slow.at(code) : fast.at(code - other - 1);
}

void transfer_modes(thread& t, terminal_modes& modes, unsigned request, address argument) {
  const std::size_t size =
      _IOC_SIZE(request) == 0 ? offsetof(terminal_modes, input_speed) : sizeof modes;
  if (gets_modes(request)) return t.real->write(argument, bytes_of(modes).substr(0, size));
  modes = plain_from<terminal_modes>(
      t.real->read(argument, static_cast<word>(size)).append(bytes_of(modes).substr(size)));
  constexpr tcflag_t speed_bits = 010017;
  const tcflag_t input_code = modes.control >> 16U & speed_bits;
  modes.output_speed = speed_of(modes.control & speed_bits, modes.output_speed);
  modes.input_speed =
      input_code == 0 ? modes.output_speed : speed_of(input_code, modes.input_speed);
  // A pseudoterminal always has eight bits and no parity.
  modes.control = (modes.control & ~tcflag_t{CSIZE | PARENB}) | CS8 | CREAD;
}

word control_pseudoterminal(thread& t, terminal_end& end, unsigned request, word argument) {
  terminal& shared = *end.shared();
  if (gets_modes(request) || sets_modes(request)) {
    transfer_modes(t, shared.modes, request, argument);
    if (request == TCSETSF || request == tcsetsf2) shared.input.clear();
    const bool has_timer =
        (shared.modes.local & ICANON) == 0 && shared.modes.characters[VTIME] != 0;
    if (sets_modes(request) && has_timer) ++t.node.missing_calls["the VTIME of a terminal"];
    return 0;
  }
  switch (request) {
    case TCFLSH:
      if (argument != TCOFLUSH) end.is_master() ? shared.output.clear() : shared.input.clear();
      return 0;
    case TIOCGWINSZ:
      t.real->put(argument, shared.window);
      return 0;
    case TIOCSWINSZ:
      shared.window = t.real->get<winsize>(argument);
      return 0;
    case TIOCGPTN:
      require(end.is_master(), ENOTTY);
      t.real->put(argument, shared.number);
      return 0;
    case TIOCGPTPEER: {
      require(end.is_master(), EIO);
      const auto flags = static_cast<int>(argument);
      return add_descriptor(
          *t.owner, std::make_shared<terminal_end>(end.shared(), false, flags), flags);
    }
    case TCSBRK:
    case TIOCSPTLCK:
    case TIOCSCTTY:
      return 0;
    default:
      refuse_variant(t, absl::StrFormat("ioctl(%#x) of a terminal", request), ENOTTY);
  }
}

}  // namespace

word control_terminal(thread& t, open_file& file, unsigned request, word argument) {
  require(file.is_terminal(), ENOTTY);
  if (auto* const end = dynamic_cast<terminal_end*>(&file))
    return control_pseudoterminal(t, *end, request, argument);
  if (request == TIOCGWINSZ) {
    t.real->write(argument, bytes_of(winsize{}));
    return 0;
  }
  require(gets_modes(request) || sets_modes(request), ENOTTY);
  terminal_modes unkept;
  auto* const output = dynamic_cast<line_output*>(&file);
  transfer_modes(t, output == nullptr ? unkept : output->modes(), request, argument);
  return 0;
}

}  // namespace atomix::guest
