// SPDX-License-Identifier: Apache-2.0
/// \file The settings of a terminal.
#pragma once

#include <termios.h>

#include <array>

namespace atomix::guest {

/// The `termios2` of the kernel. Its `termios` is the same without the speeds.
struct terminal_modes {
  tcflag_t input = ICRNL | IXON;
  tcflag_t output = OPOST | ONLCR;
  tcflag_t control = 017 | CS8 | CREAD;  ///< 017 is the kernel's B38400; glibc 2.42 has another
  tcflag_t local = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN;
  cc_t discipline = 0;
  std::array<cc_t, 19> characters{3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22};
  speed_t input_speed = 38'400;
  speed_t output_speed = 38'400;
};

}  // namespace atomix::guest
