-- Sends a request with a new public address for {ip} and a new number for {n} each time.
local parts, addresses, numbers, i = {}, {}, {}, 0

function init(args)
  local rest = args[1]
  for text, name, after in args[1]:gmatch("(.-){(%a+)}()") do
    table.insert(parts, text)
    table.insert(parts, "")
    table.insert(name == "ip" and addresses or numbers, #parts)
    rest = args[1]:sub(after)
  end
  table.insert(parts, rest)
  i = tonumber(args[2])
end

-- The addresses cover 11.0.0.0 to 99.255.255.255. The step is coprime to their number, so all occur before one repeats.
local count, step = 89 * 2 ^ 24, 922834871

function request()
  i = (i + step) % count
  local address = string.format("%d.%d.%d.%d", 11 + bit.rshift(i, 24), bit.band(bit.rshift(i, 16), 255),
    bit.band(bit.rshift(i, 8), 255), bit.band(i, 255))
  local number = string.format("%08x", i)
  for _, at in ipairs(addresses) do parts[at] = address end
  for _, at in ipairs(numbers) do parts[at] = number end
  return table.concat(parts)
end
